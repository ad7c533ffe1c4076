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
        boolean isLoopback = exchange.getLocalAddress().getAddress().isLoopbackAddress();
        return isLoopback || plainAllowed
                ? Optional.empty()
                : Optional.of("this server rejects remote connections without TLS; set tls(...) or plainHttp()");
    }
}
