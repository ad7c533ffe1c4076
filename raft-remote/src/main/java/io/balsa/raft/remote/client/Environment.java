package io.balsa.raft.remote.client;

import io.balsa.raft.internal.shared.support.ClientDeadline;
import io.balsa.raft.remote.protocol.Reply;
import java.net.URI;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The client's clock, thread and network. The simulator substitutes its own. */
public interface Environment {

    long nanoTime();

    /** Runs a task on the client's one thread. Called by any thread. */
    void schedule(long delayNanos, Runnable task);

    /**
     * Runs a short task of the client on the calling thread, which saves a wake-up. The caller ensures that no other task runs meanwhile.
     * By default the client's thread runs it.
     */
    default void runHere(Runnable task) {
        schedule(0, task);
    }

    /** Runs the application's callbacks in order, on a second thread if there is one. Called on the client's thread. */
    default void runCallback(Runnable callback) {
        callback.run();
    }

    /**
     * Sends a batch at most once. The callbacks run in order, on any thread. {@code onEnd} is called exactly once, at the latest when the
     * endpoint has been silent for the timeout.
     *
     * @return an action that ends the exchange at once, unless it has ended
     */
    Runnable send(
            URI endpoint, byte[] batch, long timeoutNanos, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd);

    /** Like {@link #send}, for a batch with commands, whose headers state the patience. By default the headers are left out. */
    default Runnable sendCommands(
            URI endpoint,
            byte[] batch,
            long timeoutNanos,
            ClientDeadline clientDeadline,
            Consumer<List<Reply>> onReplies,
            Consumer<Ending> onEnd) {
        return send(endpoint, batch, timeoutNanos, onReplies, onEnd);
    }

    /**
     * Like {@link #send}, for a batch with queries, which the endpoint stops when they are withdrawn or have run for
     * {@code queryTimeoutNanos}. By default only the end of the exchange stops them.
     *
     * @param clientDeadline present if the batch also has commands
     */
    default Queries sendQueries(
            URI endpoint,
            byte[] batch,
            long timeoutNanos,
            long queryTimeoutNanos,
            Optional<ClientDeadline> clientDeadline,
            Consumer<List<Reply>> onReplies,
            Consumer<Ending> onEnd) {
        Runnable abort = clientDeadline.isEmpty()
                ? send(endpoint, batch, timeoutNanos, onReplies, onEnd)
                : sendCommands(endpoint, batch, timeoutNanos, clientDeadline.get(), onReplies, onEnd);
        return new Queries(abort, _ -> {});
    }

    /**
     * A batch with queries in flight.
     *
     * @param abort ends the exchange at once, unless it has ended
     * @param withdraw asks the endpoint to stop the queries at these positions. The request may be lost
     */
    record Queries(Runnable abort, Consumer<BitSet> withdraw) {}

    /** Like {@link #send}, for a watch request, whose response may last long. By default it is refused, so watches poll. */
    default Runnable sendWatches(
            URI endpoint, byte[] watches, long timeoutNanos, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
        onEnd.accept(new Ending(Ending.Kind.WRONG_SERVER, "this network carries no watches"));
        return () -> {};
    }

    /** How an exchange ended, which decides the fate of its unanswered items. */
    record Ending(Kind kind, String message) {

        public static final Ending COMPLETE = new Ending(Kind.COMPLETE, "no result within the attempt timeout");

        /** How a request ended. An item may have been executed only after {@code COMPLETE}, {@code BROKEN} or {@code STAND_IN}. */
        public enum Kind {
            COMPLETE,
            BROKEN,
            NOT_SENT,
            BUSY,
            TOO_LARGE,
            UNAUTHENTICATED,
            FORBIDDEN,
            WRONG_SERVER,
            /** A redirect or a 404 that no endpoint wrote. A proxy may send either as its error page, after it has forwarded the request. */
            STAND_IN
        }
    }
}
