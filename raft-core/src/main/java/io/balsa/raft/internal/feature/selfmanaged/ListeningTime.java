package io.balsa.raft.internal.feature.selfmanaged;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.transport.Transport;
import java.time.Duration;
import java.util.Optional;

/**
 * The time for which a new process listens for later members with data, before it takes part in a bootstrap. A
 * <em>later member</em> is one that joined after the bootstrap. The process cannot ask those members, because it knows
 * only the initial members. Runs on the consensus thread.
 */
public final class ListeningTime {

    /** Enough for a later member to notice that it has no leader, and to probe several times. */
    private static final int MIN_TIMEOUTS = 5;

    private final long nanos;
    private final String sentence;
    private boolean started;
    private long startNanos;

    /**
     * A later member may contact any initial member, so the address with the longest reconnect time sets the listening
     * time.
     */
    public ListeningTime(Transport transport, Member self, Membership initial, long timeoutNanos) {
        String slowest = self.address();
        Duration reconnect = transport.reconnectTime(slowest);
        for (Member member : initial.members().values()) {
            Duration time = transport.reconnectTime(member.address());
            if (time.compareTo(reconnect) > 0) {
                slowest = member.address();
                reconnect = time;
            }
        }
        long reconnectAndProbeNanos = reconnect.toNanos() + timeoutNanos;
        nanos = Math.max(MIN_TIMEOUTS * timeoutNanos, reconnectAndProbeNanos);
        sentence = "it has just started, and listens for " + format(nanos)
                + " for nodes with data, because such a node may need "
                + (nanos > reconnectAndProbeNanos
                        ? "several election timeouts to call"
                        : format(reconnect.toNanos()) + " to reconnect to " + slowest);
    }

    private static String format(long nanos) {
        long millis = nanos / 1_000_000;
        return millis % 1000 == 0 || millis > 10_000 ? millis / 1000 + " s" : millis + " ms";
    }

    /** Starts the listening time on the first call. Until then the node is still starting, and no peer can connect. */
    public void onRunning(long nowNanos) {
        if (!started) {
            started = true;
            startNanos = nowNanos;
        }
    }

    boolean lastsAt(long nowNanos) {
        return !started || nowNanos - startNanos < nanos;
    }

    /** For how long and why the node listens; empty afterwards. The text is constant, so that the node's health does not keep changing. */
    Optional<String> describe(long nowNanos) {
        return lastsAt(nowNanos) ? Optional.of(sentence) : Optional.empty();
    }
}
