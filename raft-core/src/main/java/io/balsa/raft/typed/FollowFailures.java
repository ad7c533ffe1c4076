package io.balsa.raft.typed;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftHealth;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why a {@link TypedClient#follow} has ended, unless its node or client was closed. Few callers look at a future that never succeeds. */
record FollowFailures(ServiceChannel channel, Class<?> consumer) implements Consumer<Throwable> {

    /** Names the consumer's class, because the query may be confidential. */
    private static final String ENDED = "A follow has ended, so {} gets no more answers: {}";

    @Override
    public void accept(Throwable failure) {
        if (!(failure instanceof NodeStoppedException) || failure.getCause() != null) {
            warn(failure);
        } else if (channel instanceof NodeChannel local) {
            // A pending request fails alike whether its node is closed or fails, so only the node has the reason.
            RaftHealth health = local.node().health();
            if (health.has(RaftHealth.Kind.CONTRADICTED) || health.has(RaftHealth.Kind.STUCK)) {
                warn(failure);
            } else {
                var _ = local.node().terminated().whenComplete((_, cause) -> {
                    if (cause != null) { // without its stack, which the node has logged, and which each follow would
                        // repeat
                        log().warn(ENDED, consumer.getName(), cause.toString());
                    }
                });
            }
        }
    }

    private void warn(Throwable reason) {
        log().warn(ENDED, consumer.getName(), reason.toString(), reason);
    }

    private static Logger log() {
        return LoggerFactory.getLogger(TypedClient.class);
    }
}
