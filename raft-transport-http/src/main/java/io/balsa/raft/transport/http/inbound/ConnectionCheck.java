package io.balsa.raft.transport.http.inbound;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsExchange;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.http.tls.TlsLayer;
import java.util.Optional;

/**
 * Checks that an incoming connection may act as the node it claims to be: at the hello, when it opens a stream, and
 * periodically while the stream lasts.
 *
 * @param plainAllowed whether other machines may connect if there is no TLS
 */
public record ConnectionCheck(Optional<TlsLayer> tls, boolean plainAllowed) {

    /** Why the connection is refused; empty if it is accepted. */
    Optional<String> refusalReason(HttpExchange exchange, NodeIdentity sender) {
        if (tls.isPresent()) {
            return exchange instanceof HttpsExchange secured
                    ? tls.get().clientRefusalReason(secured.getSSLSession(), sender.cluster(), sender.node())
                    : Optional.of("the client connected without TLS");
        }
        // A web page can point its own DNS name at this port. Host does not tell it from a peer behind a proxy (ADR
        // 243).
        if (exchange.getRequestHeaders().containsKey("Origin")) {
            return Optional.of("the request has an Origin header, so it comes from a web page and not from a node");
        }
        boolean isLoopback = exchange.getLocalAddress().getAddress().isLoopbackAddress();
        return isLoopback || plainAllowed
                ? Optional.empty()
                : Optional.of("this server rejects remote connections without TLS; set tls(...) or plainHttp()");
    }
}
