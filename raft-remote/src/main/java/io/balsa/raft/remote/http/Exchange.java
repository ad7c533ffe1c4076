package io.balsa.raft.remote.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;

/** One request and its response in any HTTP server. Implement it to mount an endpoint. Used by one thread. */
public interface Exchange {

    /** The method, in upper case. */
    String method();

    /** The decoded path below the mount point, starting with a slash. */
    String path();

    /** The undecoded query string; empty if there is none. */
    String rawQuery();

    /** The first value of a request header, whose name is case-insensitive. */
    Optional<String> header(String name);

    /** The address of the connection's other end. */
    InetAddress remoteAddress();

    /** Whether the connection uses TLS. */
    boolean isSecure();

    /** The client's certificate, only if the TLS handshake verified it. */
    Optional<X509Certificate> certificate();

    /** The request body. */
    InputStream body() throws IOException;

    /**
     * Starts the response. Closing the stream completes it; if it is left open, abort the connection.
     *
     * @param length the length of the body in bytes, or -1 if unknown
     */
    OutputStream respond(int status, Map<String, String> headers, long length) throws IOException;
}
