package io.balsa.raft.transport.http.outbound;

import io.balsa.raft.transport.http.tls.CertificateText;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.util.concurrent.CompletionException;
import javax.net.ssl.SSLException;

/** Explains a failed request to operators. The JDK client's own messages are often empty or about its internals. */
final class DialFailure {

    static final String CLOSED = "the connection was closed";

    /**
     * A peer that rejects a certificate sends a TLS alert and closes the connection. This text describes both, because
     * the client may notice either first.
     */
    static final String CERTIFICATE_REJECTED =
            "the peer aborted the TLS handshake, probably rejecting this node's certificate; see the peer's log";

    static final String TIMED_OUT = "the peer did not respond in time";

    private DialFailure() {}

    static String describe(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof HttpTimeoutException) {
            return TIMED_OUT;
        }
        for (Throwable nested = cause; nested != null; nested = nested.getCause()) {
            String description = ofCause(nested);
            if (!description.isEmpty()) {
                return description;
            }
        }
        return cause instanceof IOException ? CLOSED : "the request failed: " + cause;
    }

    /** Returns an empty string if this cause explains nothing. */
    private static String ofCause(Throwable cause) {
        String message = CertificateText.printable(String.valueOf(cause.getMessage()));
        if (cause instanceof CertificateException) {
            return "the peer is not trusted: " + message;
        }
        if (cause instanceof HelloRefusedException) {
            return message;
        }
        if (cause instanceof UnresolvedAddressException) {
            return "the host name is unknown";
        }
        if (cause instanceof ConnectException && !(cause.getCause() instanceof UnresolvedAddressException)) {
            return "connection refused or no route to host";
        }
        if (cause instanceof SSLException && cause.getCause() == null) {
            return ofTls(message);
        }
        return "";
    }

    private static String ofTls(String message) {
        if (message.contains("fatal alert") && !message.contains("protocol_version")) {
            return CERTIFICATE_REJECTED;
        }
        return message.contains("unrecognized SSL message") ? "the peer has no TLS" : "TLS failed: " + message;
    }
}
