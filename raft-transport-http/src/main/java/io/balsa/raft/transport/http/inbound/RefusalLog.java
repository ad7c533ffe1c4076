package io.balsa.raft.transport.http.inbound;

import static io.balsa.raft.transport.http.support.TransportLog.LOG;

import io.balsa.raft.cluster.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Says who is turned away, and why. As anybody may be who can reach the port, and may call himself what he likes, it says so once in ten
 * minutes for each, and no more than a line in ten seconds when there are many.
 *
 * <p>Safe for any number of threads. Knows nothing of the transport, which must not be held by its HTTP client.
 */
public final class RefusalLog {

    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long NANOS_PER_LINE = TimeUnit.SECONDS.toNanos(10);
    private static final int BURST_LINES = 20;
    private static final int MAX_SUBJECTS = 256;

    private final NodeId self;
    private final Map<String, Long> loggedAtNanos = new LinkedHashMap<>();
    private long nextLineAtNanos; // lines are paid for in advance, by time
    private long suppressed;

    public RefusalLog(NodeId self) {
        this.self = self;
        this.nextLineAtNanos = System.nanoTime() - BURST_LINES * NANOS_PER_LINE;
    }

    /** Somebody is turned away. */
    public void refused(String client, String reason) {
        refused(client, reason, System.nanoTime());
    }

    synchronized void refused(String client, String reason, long nowNanos) {
        String subject = client + ": " + reason;
        Long loggedAt = loggedAtNanos.get(subject);
        if (loggedAt != null && nowNanos - loggedAt < REPEAT_NANOS) {
            return;
        }
        if (nowNanos - nextLineAtNanos <= 0) {
            suppressed++;
            return;
        }
        long earliest = nowNanos - BURST_LINES * NANOS_PER_LINE;
        nextLineAtNanos = (nextLineAtNanos - earliest < 0 ? earliest : nextLineAtNanos) + NANOS_PER_LINE;
        loggedAtNanos.remove(subject);
        if (loggedAtNanos.size() == MAX_SUBJECTS) {
            loggedAtNanos.remove(loggedAtNanos.keySet().iterator().next());
        }
        loggedAtNanos.put(subject, nowNanos);
        String others = suppressed == 0 ? "" : " (" + suppressed + " more rejections not logged)";
        suppressed = 0;
        LOG.warn("{}: rejected {}: {}{}", self, client, reason, others);
    }

    /** He was let in: should he be refused once more, that is news. */
    synchronized void forget(String client) {
        loggedAtNanos.keySet().removeIf(subject -> subject.startsWith(client + ": "));
    }
}
