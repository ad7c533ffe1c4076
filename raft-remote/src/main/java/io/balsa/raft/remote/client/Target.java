package io.balsa.raft.remote.client;

import io.balsa.raft.remote.protocol.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The endpoint to which one group's operations go, and how long they wait there. Confined to the client's thread. */
final class Target {

    /** An extended wait leaves time to try other nodes before a request's deadline. */
    private static final int MIN_ATTEMPTS = 3;

    /** The answers that one batch should bring for the group. */
    private static final int ANSWER_BYTES_PER_BATCH = 4 << 20;

    /** About this many answers make up the mean size. */
    private static final int RECENT_ANSWERS = 8;

    Link link;
    int moves;

    /** Whether an operation was sent here since the last search for unused targets. */
    boolean isUsed;

    /** The leader that the current endpoint has named to a watch. */
    @Nullable
    Link leader;

    /**
     * How long an endpoint waits for the group's commands. It doubles while the group is too slow for it, because a
     * retry at another endpoint is another entry that keeps the group slow.
     */
    long commandWaitNanos;

    private final ClientSettings settings;
    private final List<Link> hosts =
            new ArrayList<>(1); // the endpoints whose latest reply shows that they have the group
    private Link lastTried; // by the rotation, which a redirect does not set back
    private int meanAnswerBytes;
    private boolean isWaiting;
    private long waitingSinceNanos;

    Target(Link link, ClientSettings settings) {
        this.link = link;
        lastTried = link;
        this.settings = settings;
        commandWaitNanos = settings.attemptNanos();
    }

    void moveTo(Link other) {
        link = other;
        leader = null;
        moves++;
        isWaiting = false;
    }

    /** The endpoint to try after the current one. */
    Link next(Directory directory) {
        lastTried = directory.alternativeTo(link, lastTried);
        return lastTried;
    }

    void onHostedBy(Link endpoint, Directory directory) {
        if (!hosts.contains(endpoint)) {
            hosts.removeIf(host -> !directory.knows(host));
            hosts.add(endpoint);
        }
    }

    /** Takes over what another target of the same group has learnt. This one must know no host. */
    void adoptHostsOf(Target other) {
        hosts.addAll(other.hosts);
    }

    void onMissingAt(Link endpoint, Directory directory) {
        hosts.removeIf(host -> host.equals(endpoint) || !directory.knows(host));
    }

    /** Whether an endpoint has shown that it has the group. That endpoint may be down now. */
    boolean isHosted() {
        return !hosts.isEmpty();
    }

    boolean isHostedByWorkingEndpoint() {
        return hosts.stream().anyMatch(host -> !host.isDown);
    }

    void onRequest(Environment clock) {
        if (!isWaiting) {
            isWaiting = true;
            waitingSinceNanos = clock.nanoTime();
        }
    }

    void onAnswer(int bytes) {
        meanAnswerBytes += (bytes - meanAnswerBytes) / RECENT_ANSWERS;
    }

    /** A read's cost is known only from its answer, so recent answers stand for the next ones. */
    int readsPerBatch() {
        return 1 + ANSWER_BYTES_PER_BATCH / Math.max(1, meanAnswerBytes);
    }

    void onResult() {
        isWaiting = false;
    }

    /**
     * How long the group has had no result, for a caller that is waiting now. It counts across operations, because
     * callers with short deadlines each give up before an attempt has expired.
     */
    long waitedNanos(Environment clock) {
        onRequest(clock);
        return clock.nanoTime() - waitingSinceNanos;
    }

    /** The wait that follows one that has expired. */
    long longerThan(long expiredNanos) {
        long maxNanos =
                Math.min(settings.timeoutNanos() / MIN_ATTEMPTS, TimeUnit.MILLISECONDS.toNanos(Batch.MAX_WAIT_MILLIS));
        return Math.min(2 * expiredNanos, maxNanos);
    }
}
