package io.balsa.raft.testkit.linearizability;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records client invocations and responses.
 *
 * <p>Call order defines real-time order: record an invocation before sending it, and a response after receiving it.
 * Timestamps are only for display and must not decrease. Not thread-safe: read the clock and record under one lock.
 *
 * @param <I> the input type
 * @param <O> the output type
 */
public final class History<I, O> {

    private final Map<Long, Operation<I, O>> operations = new TreeMap<>();
    private final Map<String, Long> pending = new TreeMap<>();
    private long events;
    private long latestTime = Long.MIN_VALUE;

    /** Creates an empty history. */
    public History() {}

    /**
     * Records an invocation. Each client has at most one pending operation.
     *
     * @return the operation's id, for recording its outcome
     */
    public long invoke(String process, I input, long time) {
        if (pending.containsKey(process)) {
            throw new IllegalStateException(
                    process + " invokes " + input + " before the end of " + operations.get(pending.get(process)));
        }
        long id = nextEvent(time);
        pending.put(process, id);
        operations.put(id, Operation.invoked(process, input, id, time));
        return id;
    }

    /** Records a response. */
    public void complete(long id, O output, long time) {
        Operation<I, O> operation = pending(id);
        operations.put(id, operation.returned(output, nextEvent(time), time));
        pending.remove(operation.process());
    }

    /** Hints at the operation's place in the linearization; see {@link Operation#guess}. */
    public void guess(long id, long place) {
        operations.computeIfPresent(id, (_, operation) -> operation.guessed(place));
    }

    /**
     * Records an unknown outcome, as after a crash or timeout. The operation may take effect at any time after its
     * invocation, or never. The client may invoke its next operation. An operation that is still pending at the end of
     * the history also has an unknown outcome.
     */
    public void unknown(long id) {
        pending.remove(pending(id).process());
    }

    /** Discards an operation that certainly had no effect. A read that got no response is such an operation. */
    public void failed(long id) {
        pending.remove(pending(id).process());
        operations.remove(id);
    }

    /** The operations in the order of their invocations, without those that failed. */
    public List<Operation<I, O>> operations() {
        return List.copyOf(operations.values());
    }

    private Operation<I, O> pending(long id) {
        Operation<I, O> operation = operations.get(id);
        if (operation == null || !Long.valueOf(id).equals(pending.get(operation.process()))) {
            throw new IllegalStateException("operation " + id + " is not pending");
        }
        return operation;
    }

    private long nextEvent(long time) {
        if (time < latestTime) {
            throw new IllegalArgumentException("time goes back from " + latestTime + " to " + time);
        }
        latestTime = time;
        return ++events;
    }
}
