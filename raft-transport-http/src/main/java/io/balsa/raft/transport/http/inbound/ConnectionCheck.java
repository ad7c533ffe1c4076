package io.balsa.raft.transport.http.inbound;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsExchange;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.http.tls.TlsLayer;
import java.util.Optional;

/**
 * Whether somebody may speak as the server that he says he is: asked when he says hello, when he opens a stream, and again
 * for as long as it lasts.
 *
 * @param tls how servers prove who they are; empty if they do not
 * @param plainAllowed whether that is good enough for other machines
 */
public record ConnectionCheck(Optional<TlsLayer> tls, boolean plainAllowed) {

    /** Why he may not; empty if he may. */
    Optional<String> refusalReason(HttpExchange exchange, NodeIdentity sender) {
        if (tls.isPresent()) {
            return exchange instanceof HttpsExchange secured
                    ? tls.get().clientRefusalReason(secured.getSSLSession(), sender.cluster(), sender.node())
                    : Optional.of("the client connected without TLS");
        }
        boolean here = exchange.getLocalAddress().getAddress().isLoopbackAddress();
        return here || plainAllowed
                ? Optional.empty()
                : Optional.of("this server rejects remote connections without TLS; set tls(...) or plainHttp()");
    }
}
