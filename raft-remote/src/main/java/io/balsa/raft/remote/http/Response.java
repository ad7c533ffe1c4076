package io.balsa.raft.remote.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.core.io.JsonStringEncoder;

/**
 * An HTTP response.
 *
 * @param status the status code
 * @param headers the headers, without the content length
 * @param length the length of the body in bytes, or -1 if unknown
 * @param body written on the request's thread
 */
public record Response(int status, Map<String, String> headers, long length, Body body) {

    /** A response body, which may be a long-lived stream. */
    @FunctionalInterface
    public interface Body extends Closeable {

        /** Writes the body without closing the stream. An exception aborts the connection. */
        void writeTo(OutputStream out) throws IOException;

        /** Releases resources. Always called, even if the body was never written. */
        @Override
        default void close() throws IOException {}
    }

    /** A response with these bytes. */
    public static Response of(int status, String contentType, byte[] body) {
        return new Response(status, Map.of("Content-Type", contentType), body.length, out -> out.write(body));
    }

    /** A streamed response with status 200; the length is -1 if unknown, and proxies are then asked not to buffer. */
    public static Response stream(String contentType, long length, Body body) {
        Response response = new Response(200, Map.of("Content-Type", contentType), length, body);
        return length < 0 ? response.with("X-Accel-Buffering", "no") : response;
    }

    /** A JSON object whose {@code error} field holds the message, with the headers that the status calls for. */
    public static Response error(int status, String message) {
        StringBuilder json = new StringBuilder("{\"error\":\"");
        JsonStringEncoder.getInstance().quoteAsString(message, json);
        Response response =
                of(status, "application/json", json.append("\"}\n").toString().getBytes(UTF_8));
        return switch (status) {
            case 401 -> response.with("WWW-Authenticate", "Basic realm=\"balsa\""); // makes a browser ask for the token
            case 503 -> response.with("Retry-After", "1");
            default -> response;
        };
    }

    /** A copy with one more header. */
    public Response with(String name, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(name, value);
        return new Response(status, more, length, body);
    }

    /** Sends this response and closes its body. */
    public void sendTo(Exchange exchange) throws IOException {
        try (body) {
            OutputStream out = exchange.respond(status, headers, length);
            if (length != 0 && !exchange.method().equals("HEAD")) {
                body.writeTo(new SlicedOutput(out));
            }
            out.close(); // not after a failure: a truncated body must not look complete
        }
    }
}
