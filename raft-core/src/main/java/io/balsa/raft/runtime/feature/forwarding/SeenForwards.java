package io.balsa.raft.runtime.feature.forwarding;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.compact.SmallMap;
import io.balsa.raft.message.ForwardId;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;

/**
 * A bounded duplicate filter for the proposals forwarded in one term.
 *
 * <p>It tracks the last {@value #WINDOW} sequence numbers of each sender's incarnation; older ones count as seen.
 * Incarnations are never evicted: after {@value #MAX_INCARNATIONS}, new ones are refused until the next term.
 */
final class SeenForwards {

    enum Verdict {
        NEW,
        /** A duplicate, or too old to tell. */
        SEEN,
        /** New, but the filter is full. */
        NO_ROOM
    }

    static final int WINDOW = 1024;
    static final int MAX_INCARNATIONS = 1024;

    private final Map<NodeId, Map<Long, Window>> senders = new SmallMap<>();
    private int incarnations;

    /**
     * A sliding bitmap of the sequence numbers up to the highest one seen. Number {@code n} is at bit
     * {@code n % WINDOW}.
     */
    private static final class Window {

        private final BitSet bits = new BitSet(WINDOW);
        private long highest;

        boolean add(long number) {
            if (number > highest) {
                long passed = Math.min(number - highest, WINDOW);
                for (long n = number - passed + 1; n <= number; n++) {
                    bits.clear(Math.floorMod(n, WINDOW));
                }
                highest = number;
            } else if (number <= highest - WINDOW || bits.get(Math.floorMod(number, WINDOW))) {
                return false;
            }
            bits.set(Math.floorMod(number, WINDOW));
            return true;
        }
    }

    /** Records an id. Later calls with the same id never return {@link Verdict#NEW}. */
    Verdict add(NodeId sender, ForwardId id) {
        Map<Long, Window> known = senders.computeIfAbsent(sender, any -> new TreeMap<>());
        Window window = known.get(id.incarnation());
        if (window == null) {
            if (incarnations == MAX_INCARNATIONS) {
                return Verdict.NO_ROOM;
            }
            incarnations++;
            window = new Window();
            known.put(id.incarnation(), window);
        }
        return window.add(id.number()) ? Verdict.NEW : Verdict.SEEN;
    }
}
