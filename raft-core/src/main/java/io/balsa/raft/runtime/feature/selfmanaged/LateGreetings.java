package io.balsa.raft.runtime.feature.selfmanaged;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.message.Greeting;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Recognizes a greeting that the network has delayed or repeated. The sender of such a greeting may since have joined
 * and been removed, and must then stay out. A node that still wants to join repeats its greeting. Only the greetings of earlier
 * releases need this check, because they lack the log position by which {@link Admission} tells their age.
 *
 * <p>The clocks of sender and receiver need not agree, because a greeting's delay is compared with the delay of the
 * same process's previous greeting. Consensus thread only.
 */
public final class LateGreetings {

    private record Seen(long incarnation, long sentNanos, long receivedNanos) {}

    private final long maxDelayNanos;
    private final NavigableMap<NodeId, Seen> newest = new TreeMap<>();

    public LateGreetings(long maxDelayNanos) {
        this.maxDelayNanos = maxDelayNanos;
    }

    /** Records the greeting, and returns whether it is late. */
    public boolean isLate(Greeting greeting, long nowNanos) {
        NodeId sender = greeting.sender().id();
        Seen before = newest.get(sender);
        if (before == null && newest.size() == Membership.MAX_MEMBERS) {
            newest.pollFirstEntry();
        }
        boolean sameProcess = before != null && before.incarnation == greeting.incarnation();
        if (before == null || !sameProcess || greeting.sentNanos() - before.sentNanos > 0) {
            newest.put(sender, new Seen(greeting.incarnation(), greeting.sentNanos(), nowNanos));
        }
        return before != null
                && sameProcess
                && (nowNanos - before.receivedNanos) - (greeting.sentNanos() - before.sentNanos) > maxDelayNanos;
    }
}
