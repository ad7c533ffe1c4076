package io.balsa.raft.remote.server;

import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.remote.protocol.Item;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * Puts a session's oldest commands first, because a busy node accepts only the first few of a batch. A client sends the retry of an
 * unknown outcome after newer commands, so its oldest would otherwise time out.
 */
final class SubmissionOrder {

    private SubmissionOrder() {}

    /** Maps each turn to the position of its item. */
    static IntUnaryOperator of(List<Item> items) {
        long[] sequences = new long[items.size()];
        boolean isSorted = true;
        for (int i = 0; i < sequences.length; i++) {
            sequences[i] = sequenceOf(items.get(i));
            if (i > 0 && sequences[i] > 0 && sequences[i] < sequences[i - 1]) {
                isSorted &= items.get(i).group() != items.get(i - 1).group();
            }
        }
        if (isSorted) {
            return turn -> turn;
        }
        List<Integer> positions = IntStream.range(0, sequences.length)
                .boxed()
                .sorted(Comparator.comparingLong(i -> sequences[i]))
                .toList();
        return positions::get;
    }

    /** Returns 0 unless the item is a session's command. */
    private static long sequenceOf(Item item) {
        try {
            return !item.isRead()
                            && SessionRequest.decode(ByteBuffer.wrap(item.payload()))
                                    instanceof SessionRequest.Command command
                    ? command.sequence()
                    : 0;
        } catch (IllegalArgumentException _) { // submitting the item reports it
            return 0;
        }
    }
}
