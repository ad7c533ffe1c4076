package io.balsa.raft.transport.http;

import io.balsa.raft.transport.http.wire.Hello;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A peer that hangs: it accepts connections, as the kernel would, but reads no frames. */
public final class SilentPeer implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> connections = new CopyOnWriteArrayList<>();
    private final AtomicInteger streams = new AtomicInteger();
    private final String helloResponse;

    /** Responds to nothing, not even a hello. */
    public static SilentPeer neverResponding() throws IOException {
        return new SilentPeer("");
    }

    /** Accepts hellos, with this node id, until a stream opens. Never reads that stream. */
    public static SilentPeer afterHello(long node) throws IOException {
        return new SilentPeer("HTTP/1.1 204 No Content\r\n" + Hello.NODE + ": " + node + "\r\n" + Hello.STORE
                + ": 1\r\n" + Hello.SESSION + ": 77\r\n\r\n");
    }

    private SilentPeer(String helloResponse) throws IOException {
        this.helloResponse = helloResponse;
        startDaemon(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** How many streams have begun. */
    public int streams() {
        return streams.get();
    }

    public int connections() {
        return connections.size();
    }

    /** Closes the open connections, but keeps accepting new ones. */
    public void hangUp() throws IOException {
        for (Socket connection : connections) {
            connection.close();
        }
    }

    private void accept() {
        try {
            while (!listener.isClosed()) {
                Socket connection = listener.accept();
                connections.add(connection);
                if (!helloResponse.isEmpty()) {
                    startDaemon(() -> respondToHellos(connection));
                }
            }
        } catch (IOException e) {
            // closed
        }
    }

    private void respondToHellos(Socket connection) {
        try {
            String head = RawPeer.readHead(connection.getInputStream());
            while (head.startsWith("POST " + Hello.PATH) && streams.get() == 0) {
                connection.getOutputStream().write(helloResponse.getBytes(StandardCharsets.US_ASCII));
                head = RawPeer.readHead(connection.getInputStream());
            }
            if (head.startsWith("POST " + Hello.STREAM_PATH)) {
                streams.incrementAndGet();
            }
        } catch (IOException e) {
            // closed
        }
    }

    private static void startDaemon(Runnable work) {
        Thread thread = new Thread(work, "silent-peer");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        hangUp();
    }
}
