package io.balsa.raft.internal.feature.forwarding;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.ForwardId;
import io.balsa.raft.internal.shared.support.SmallMap;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A bounded duplicate filter for the proposals forwarded in one term. Consensus thread only.
 *
 * <p>It tracks the last {@value #WINDOW} sequence numbers of each sender's incarnation; older ones count as seen. It keeps each member's
 * latest incarnation and {@value #MAX_FORMER_INCARNATIONS} others. Of the rest it remembers only the highest number that any of them
 * used. Incarnation ids are random, so a forgotten incarnation looks like a new one, and a new one must use higher numbers (ADR 164).
 * Safety does not depend on how the senders choose their numbers.
 */
final class SeenForwards {

    enum Verdict {
        NEW,
        /** A duplicate, or too far behind its sender's later proposals to tell. */
        SEEN,
        /** A forgotten incarnation may have sent it before. */
        FORGOTTEN
    }

    static final int WINDOW = 1024;
    static final int MAX_FORMER_INCARNATIONS = 1024;

    private final Map<NodeId, Map<Long, Window>> senders = new SmallMap<>();
    private long forgottenUpTo;
    private long accepted;

    /**
     * A sliding bitmap of the sequence numbers up to the highest one seen. Number {@code n} is at bit
     * {@code n % WINDOW}.
     */
    private static final class Window {
        private final BitSet bits = new BitSet(WINDOW);
        private final long forgottenUpTo; // when the window was created
        private long highest;
        private long lastUse; // as a count of accepted proposals

        Window(long forgottenUpTo) {
            this.forgottenUpTo = forgottenUpTo;
        }

        boolean add(long number) {
            if (number - highest >= WINDOW) {
                bits.clear();
            } else if (number > highest) {
                for (long n = number; n > highest; n--) {
                    bits.clear(Math.floorMod(n, WINDOW));
                }
            } else if (number <= highest - WINDOW || bits.get(Math.floorMod(number, WINDOW))) {
                return false;
            }
            highest = Math.max(highest, number);
            bits.set(Math.floorMod(number, WINDOW));
            return true;
        }
    }

    /** Records an id. Later calls with the same id never return {@link Verdict#NEW}. */
    Verdict add(NodeId sender, ForwardId id, Membership membership) {
        Window known = senders.getOrDefault(sender, Map.of()).get(id.incarnation());
        Window window = known == null ? new Window(forgottenUpTo) : known;
        if (id.number() <= window.forgottenUpTo) {
            return Verdict.FORGOTTEN;
        }
        if (!window.add(id.number())) {
            return Verdict.SEEN;
        }
        window.lastUse = ++accepted;
        if (known == null) {
            senders.computeIfAbsent(sender, _ -> new TreeMap<>()).put(id.incarnation(), window);
            forgetOldest(membership);
        }
        return Verdict.NEW;
    }

    private void forgetOldest(Membership membership) {
        List<Window> former = new ArrayList<>();
        senders.forEach((sender, windows) -> windows.values().stream()
                .sorted(latestFirst())
                .skip(membership.contains(sender) ? 1 : 0)
                .forEach(former::add));
        former.sort(latestFirst());
        for (int i = MAX_FORMER_INCARNATIONS; i < former.size(); i++) {
            Window oldest = former.get(i);
            forgottenUpTo = Math.max(forgottenUpTo, oldest.highest);
            senders.values().forEach(windows -> windows.values().remove(oldest));
        }
        senders.entrySet().removeIf(sender -> sender.getValue().isEmpty());
    }

    private static Comparator<Window> latestFirst() {
        return (one, other) -> Long.compare(other.lastUse, one.lastUse);
    }
}
