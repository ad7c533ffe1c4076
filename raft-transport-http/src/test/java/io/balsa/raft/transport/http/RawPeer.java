package io.balsa.raft.transport.http;

import io.balsa.raft.transport.http.wire.Hello;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A hand-written HTTP client, which can send a transport invalid requests. */
public final class RawPeer implements AutoCloseable {

    /** The status and headers of a response. */
    public record Response(int status, Map<String, String> headers) {

        public String session() {
            return headers.getOrDefault(Hello.SESSION, "none");
        }
    }

    private static final int TIMEOUT_MILLIS = 30_000;

    /** The offset of the status code, after {@code HTTP/1.1} and a space. */
    private static final int STATUS_AT = 9;

    private final Socket socket;

    public RawPeer(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    public RawPeer(Socket connected) throws IOException {
        socket = connected;
        socket.setSoTimeout(TIMEOUT_MILLIS);
    }

    /** The headers of a valid hello from node 9 to node 1. */
    public static Map<String, String> hello() {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put(Hello.CLUSTER, "test");
        headers.put(Hello.FROM, "9");
        headers.put(Hello.STORE, "beef");
        headers.put(Hello.PROTOCOL, "1-1");
        headers.put(Hello.TO, "1");
        headers.put(Hello.STREAM, "main");
        headers.put(Hello.INCARNATION, "1");
        return headers;
    }

    /** A valid hello with one header replaced or added. */
    static Map<String, String> helloWith(String header, String value) {
        Map<String, String> headers = hello();
        headers.put(header, value);
        return headers;
    }

    public Response sendHello(Map<String, String> headers) throws IOException {
        StringBuilder request =
                new StringBuilder("POST /raft/v1/hello HTTP/1.1\r\nHost: test\r\nContent-Length: 0\r\n");
        headers.forEach(
                (name, value) -> request.append(name).append(": ").append(value).append("\r\n"));
        send(request.append("\r\n").toString());
        return readHead();
    }

    /** Sends a hello and opens a stream with its session. */
    public void openStream() throws IOException {
        beginStream(sendHello(hello()).session());
    }

    public void beginStream(String session) throws IOException {
        send("POST /raft/v1/stream?session=" + session
                + " HTTP/1.1\r\nHost: test\r\nTransfer-Encoding: chunked\r\n\r\n");
    }

    public void sendChunk(byte[] bytes) throws IOException {
        // One write: the server might close the connection after a partial chunk.
        ByteArrayOutputStream chunk = new ByteArrayOutputStream();
        chunk.writeBytes((Integer.toHexString(bytes.length) + "\r\n").getBytes(StandardCharsets.US_ASCII));
        chunk.writeBytes(bytes);
        chunk.writeBytes("\r\n".getBytes(StandardCharsets.US_ASCII));
        socket.getOutputStream().write(chunk.toByteArray());
    }

    public void send(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Waits until the server responds or closes the connection, and returns true if it closed the connection. */
    public boolean isClosedWithoutResponse() throws IOException {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException e) {
            throw new AssertionError("the connection should have been closed", e);
        } catch (IOException e) {
            return true; // the connection was reset
        }
    }

    private Response readHead() throws IOException {
        String head = readHead(socket.getInputStream());
        List<String> lines = head.lines().filter(line -> !line.isEmpty()).toList();
        Map<String, String> headers = new LinkedHashMap<>();
        for (String line : lines.subList(1, lines.size())) {
            int colon = line.indexOf(':');
            headers.put(
                    line.substring(0, colon).toLowerCase(Locale.ROOT),
                    line.substring(colon + 1).trim());
        }
        return new Response(Integer.parseInt(lines.get(0).substring(STATUS_AT, STATUS_AT + 3)), headers);
    }

    /** Reads up to the empty line after the headers; returns an empty string at the end of the stream. */
    static String readHead(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                return "";
            }
            head.append((char) next);
        }
        return head.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
