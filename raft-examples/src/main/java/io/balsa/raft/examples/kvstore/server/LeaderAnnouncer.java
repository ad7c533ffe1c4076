package io.balsa.raft.examples.kvstore.server;

import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.examples.kvstore.state.KvCodec;
import io.balsa.raft.examples.kvstore.state.KvCommand;
import io.balsa.raft.transport.http.Tls;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;

/**
 * Announces this node's client address to its peers. A leader also replicates the address once per term, so that
 * followers of every release know where to redirect clients.
 */
final class LeaderAnnouncer implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofMillis(20);

    private final RaftNode node;
    private final byte[] announcement;
    private final ScheduledExecutorService timer;
    private final AtomicBoolean proposalPending = new AtomicBoolean();
    private volatile long announcedTerm;

    private LeaderAnnouncer(RaftNode node, URI clientAddress) {
        this.node = node;
        this.announcement =
                KvCodec.encode(new KvCommand.Announce(node.identity().node().value(), clientAddress.toString()));
        this.timer = Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "kv-announcer"));
    }

    /** Starts announcing the address. Also reports to the node if renewing the client TLS certificate fails. */
    static LeaderAnnouncer start(RaftNode node, URI clientAddress, Optional<SSLContext> tls) {
        LeaderAnnouncer announcer = new LeaderAnnouncer(node, clientAddress);
        var unused = announcer.timer.scheduleWithFixedDelay(
                announcer::announceIfNew, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        unused = announcer.timer.scheduleWithFixedDelay(
                () -> node.clientAddresses().announce(clientAddress.toString()), 0, 1, TimeUnit.SECONDS);
        unused = announcer.timer.scheduleWithFixedDelay(
                () -> node.clientAddresses()
                        .reportFailingTasks(
                                clientAddress.toString(),
                                tls.flatMap(Tls::renewalFailure).stream().toList()),
                1,
                1,
                TimeUnit.SECONDS);
        return announcer;
    }

    private void announceIfNew() {
        RaftStatus status = node.status();
        boolean due = status.isLeader() && status.term() != announcedTerm;
        if (!due || !proposalPending.compareAndSet(false, true)) {
            return;
        }
        var _ = node.propose(announcement.clone()).whenComplete((applied, failure) -> {
            if (failure == null) {
                announcedTerm = status.term();
            }
            proposalPending.set(false); // after a failure, the next check retries if this node still leads
        });
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
