package io.balsa.raft.examples.kvstore.live;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;

/**
 * Serves the page.
 *
 * @deprecated use {@link io.balsa.raft.remote.live.LivePage}
 */
@Deprecated
public final class LivePage implements HttpHandler {

    private final HttpHandler delegate;

    private LivePage(HttpHandler delegate) {
        this.delegate = delegate;
    }

    public static LivePage readOnly(LiveStream stream) {
        return new LivePage(io.balsa.raft.remote.live.LivePage.readOnly(stream.delegate));
    }

    public static LivePage with(Controls controls, LiveStream stream) {
        return new LivePage(io.balsa.raft.remote.live.LivePage.with(
                order -> {
                    try {
                        return controls.carryOut(order);
                    } catch (Controls.RefusedException e) {
                        throw new io.balsa.raft.remote.live.Controls.RefusedException(String.valueOf(e.getMessage()));
                    }
                },
                stream.delegate));
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        delegate.handle(exchange);
    }
}
