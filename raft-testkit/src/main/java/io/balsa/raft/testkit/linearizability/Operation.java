package io.balsa.raft.testkit.linearizability;

import java.util.Optional;

/**
 * An invocation and its response.
 *
 * @param process the client
 * @param input the request
 * @param output the response; empty if the outcome is unknown
 * @param begin the position of the invocation among all events of the history
 * @param end the position of the return; {@link #NEVER} if the outcome is unknown
 * @param invokedAt the time of the invocation, for display
 * @param returnedAt the time of the return; {@link #NEVER} if the outcome is unknown
 * @param guess a linearization hint: lower values come first, ties in invocation order; {@link #NEVER} for none. A
 *     wrong hint only costs time
 * @param <I> the input type
 * @param <O> the output type
 */
public record Operation<I, O>(
        String process,
        I input,
        Optional<O> output,
        long begin,
        long end,
        long invokedAt,
        long returnedAt,
        long guess) {

    /** The return position and time of an operation with an unknown outcome. */
    public static final long NEVER = Long.MAX_VALUE;

    public Operation {
        if (begin >= end || invokedAt > returnedAt || output.isEmpty() != (end == NEVER)) {
            throw new IllegalArgumentException(process + ": " + input + " returns " + output + " at " + end + ", time "
                    + returnedAt + ", after it was invoked at " + begin + ", time " + invokedAt);
        }
    }

    /** Creates an operation without an order hint. */
    public Operation(
            String process, I input, Optional<O> output, long begin, long end, long invokedAt, long returnedAt) {
        this(process, input, output, begin, end, invokedAt, returnedAt, NEVER);
    }

    static <I, O> Operation<I, O> invoked(String process, I input, long begin, long time) {
        return new Operation<>(process, input, Optional.empty(), begin, NEVER, time, NEVER);
    }

    Operation<I, O> returned(O response, long event, long time) {
        return new Operation<>(process, input, Optional.of(response), begin, event, invokedAt, time, guess);
    }

    Operation<I, O> guessed(long place) {
        return new Operation<>(process, input, output, begin, end, invokedAt, returnedAt, place);
    }

    @Override
    public String toString() {
        String response = output.map(Object::toString).orElse("unknown");
        String returned = output.isPresent() ? Long.toString(returnedAt) : "";
        return process + ": " + input + " -> " + response + " [" + invokedAt + ".." + returned + "]";
    }
}
