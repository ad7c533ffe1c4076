package io.balsa.raft.testkit.coverage;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.NodeMessage;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.ReadRequest;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Derives the {@link Counter counters} from the internal events of a cluster's servers.
 *
 * <p>The simulator counts the rest itself, through {@link Coverage#count}: dropped, duplicated and reordered messages,
 * partitions that dropped a message, client results, disk failures that stopped a node, and liveness.
 */
public final class CoverageWatch {

    private static final int MAX_SERVERS = 1 << 10;

    private final Coverage coverage = new Coverage();
    private final TermLog committedLog = new TermLog();
    private final long electionTimeoutNanos;
    private final List<WatchedServer> byNumber = new ArrayList<>(); // server 1 is first
    private final EventMarks marks = new EventMarks(coverage);
    private final MessageMarks sent = new MessageMarks(coverage, /* sent= */ true);
    private final MessageMarks received = new MessageMarks(coverage, /* sent= */ false);
    private final ElectionCounts elections;
    private final DurableMajorities majorities = new DurableMajorities(coverage);
    private final MembershipCounts memberships;
    private final SnapshotCounts snapshots;
    private final SessionCounts sessions = new SessionCounts(coverage);

    /** Watches a cluster with this initial membership and at most this many servers. */
    public CoverageWatch(Membership initialMembership, RaftConfig config, int servers) {
        this.electionTimeoutNanos = config.electionTimeout().toNanos();
        if (servers >= MAX_SERVERS || initialMembership.members().lastKey().value() > servers) {
            throw new IllegalArgumentException("cannot watch " + servers + " servers: there must be fewer than "
                    + MAX_SERVERS + ", including all members of " + initialMembership);
        }
        elections = new ElectionCounts(coverage, config.maxSyncDelay().toNanos());
        memberships = new MembershipCounts(coverage, initialMembership);
        snapshots =
                new SnapshotCounts(coverage, committedLog, config.snapshots().trailingEntries());
        for (int number = 1; number <= servers; number++) {
            byNumber.add(new WatchedServer(NodeId.of(number), initialMembership, committedLog));
        }
        updateVoters();
    }

    private WatchedServer server(NodeId id) {
        if (id.value() > byNumber.size()) {
            throw new IllegalArgumentException(id + " is not a server of this cluster");
        }
        return byNumber.get((int) id.value() - 1);
    }

    /** Makes the last committed membership the one whose majorities are tracked. */
    private void updateVoters() {
        majorities.setVoters(
                memberships.latest().voters().stream().map(this::server).toList());
    }

    /** The counts so far. */
    public Coverage coverage() {
        return coverage;
    }

    /**
     * Whether the cluster is in the state from which figure 8 of the paper arises: an entry of a term before the
     * current leader's is on a majority, but is not known to be committed.
     */
    public boolean hasOldUncommittedEntryOnMajority() {
        long term = majorities.termAt(committedLog.last() + 1L);
        return term != 0 && term < elections.highestLeaderTerm();
    }

    // --- server lifecycle ---

    /** Called when a server has started, with its stored state and its whole log. */
    public void onStart(NodeId id, StoredState found, List<EntryRun> entries) {
        WatchedServer server = server(id);
        if (server.incarnations++ > 0) {
            coverage.count(Counter.RESTARTS);
        }
        server.onStopped();
        server.onStarted(found, entries);
        if (!server.written.isEmpty()) {
            LogPosition last = server.written.getLast().lastPosition();
            if (server.log.termAt(last.index()) != last.term()) {
                coverage.count(Counter.RESTARTS_LOST_SUFFIX);
            }
            server.written.clear();
        }
        majorities.onRecovered(server, found.base(), entries);
        marks.onRole(server.isVoter() ? RaftRole.FOLLOWER : RaftRole.LEARNER);
    }

    /**
     * Counts the repairs made at startup; called together with {@link #onStart}.
     *
     * @param cutBytes the length of the torn tail removed from the log
     * @param halfWrittenMetadata whether one copy of the term and vote was incomplete
     */
    public void onRecovered(long cutBytes, boolean halfWrittenMetadata) {
        if (cutBytes > 0) {
            coverage.count(Counter.RESTARTS_TORN_TAIL);
        }
        if (halfWrittenMetadata) {
            coverage.count(Counter.RESTARTS_HALF_METADATA);
        }
    }

    /** Whether a server has given its storage the term and vote of a Ready, but not yet its entries. */
    public boolean isBetweenWrites(NodeId id) {
        return server(id).isBetweenWrites();
    }

    /** Whether a snapshot is durable and the compaction of the log that it covers is still pending. */
    public boolean isLogTruncationPending(NodeId id) {
        return server(id).snapshotStage != SnapshotStage.NONE;
    }

    /** The process is gone, whether it crashed, failed or was stopped. */
    public void onCrash(NodeId id) {
        WatchedServer server = server(id);
        if (isBetweenWrites(id)) {
            coverage.count(Counter.CRASHES_BETWEEN_WRITES);
        }
        snapshots.onCrash(server);
        if (server.role == RaftRole.LEADER) {
            elections.onLeadershipEnded(server);
        }
        server.onStopped();
    }

    /** The whole process paused for this long while it had work to do. */
    public void onPaused(NodeId id, long nanos) {
        if (server(id).role == RaftRole.LEADER && nanos > electionTimeoutNanos) {
            coverage.count(Counter.LEADER_PAUSES);
        }
    }

    // --- storage events ---

    /** The storage has written the term and vote. */
    public void onWritten(NodeId id, HardState state) {
        server(id).hardStatesWritten++;
    }

    /** The storage has appended entries, which are not yet synced. */
    public void onWritten(NodeId id, EntryRun run) {
        server(id).written.add(run);
    }

    /** The Readies up to this number are durable. */
    public void onDurable(NodeId id, long number) {
        WatchedServer server = server(id);
        server.written.clear();
        server.hardStatesWritten = 0;
        while (!server.unsynced.isEmpty() && server.unsynced.peek().number() <= number) {
            WatchedServer.Write write = server.unsynced.remove();
            write.install().ifPresent(snapshot -> majorities.onRecovered(server, snapshot.last(), List.of()));
            for (EntryRun run : write.runs()) {
                majorities.onDurable(server, run);
            }
        }
    }

    /** A local or received snapshot is durable and visible. */
    public void onSnapshotPublished(NodeId id, SnapshotInfo snapshot) {
        snapshots.onPublished(server(id), snapshot);
    }

    /** The storage has installed a snapshot or compacted the log. */
    public void onLogPrefixDropped(NodeId id) {
        snapshots.onLogPrefixDropped(server(id));
    }

    // --- requests ---

    /**
     * Records a refused admin request. Only refused snapshot requests depend on this, because the core's events report
     * the other refusals too.
     */
    public void onAdminRequestRefused(ChangeRefusal reason) {
        marks.onRefusal(reason);
    }

    /** A server has applied an entry that has a result. */
    public void onApplied(EntryRun run, long index, byte[] result) {
        sessions.onApplied(run, index, result);
    }

    /** A read was served by a lease. */
    public void onLeaseRead() {
        coverage.count(Counter.READS_BY_LEASE);
    }

    // --- core events ---

    /** Called before a server's core steps this input. */
    public void onStep(NodeId id, RaftCore core, Input input) {
        marks.onInput(input);
        WatchedServer server = server(id);
        snapshots.onStep(server, core, input);
        switch (input) {
            case Input.Received delivered -> onReceived(server, core, delivered.message());
            case Input.TimePassed time -> {
                server.nowNanos = time.nowNanos();
                if (time.nowNanos() - core.nextDeadlineNanos() > electionTimeoutNanos) {
                    coverage.count(Counter.LATE_TIMERS);
                }
            }
            case Input.ReadRequested _ -> onReadRequested(core);
            case Input.PeerGone gone
            when core.leader().equals(Optional.of(gone.peer())) -> {
                boolean leads = server(gone.peer()).role == RaftRole.LEADER;
                coverage.count(leads ? Counter.LEADERS_FALSELY_GONE : Counter.LEADERS_GONE);
            }
            case Input.DiskSpaceChanged disk
            when disk.hasSpace() -> {
                coverage.count(Counter.DISK_FULL_RECOVERED); // free space is only reported after a full disk
            }
            default -> {}
        }
    }

    private void onReceived(WatchedServer server, RaftCore core, Message message) {
        received.mark(message);
        long termsLate = core.currentTerm() - message.term();
        if (termsLate >= 1) {
            coverage.count(Counter.MESSAGES_A_TERM_LATE);
        }
        if (termsLate >= 2) {
            coverage.count(Counter.MESSAGES_TERMS_LATE);
        }
        switch (message) {
            case PreVote request -> server.preVoteRefusalCounters.add(refusalCounter(core, request));
            case ReadRequest _ when termsLate == 0 -> onReadRequested(core);
            case InstallSnapshot chunk -> snapshots.onArrived(server, core, chunk);
            case Heartbeat heartbeat when termsLate <= 0 -> onHeartbeat(server, core, heartbeat);
            default -> {}
        }
    }

    private void onHeartbeat(WatchedServer server, RaftCore core, Heartbeat heartbeat) {
        if (server.rounds.arrivesOutdated(heartbeat, server.nowNanos, electionTimeoutNanos)) {
            coverage.count(Counter.HEARTBEATS_OUTDATED);
        }
        if (heartbeat.term() != server.heartbeatTerm) {
            server.heartbeatTerm = heartbeat.term();
            if (!core.membership().contains(heartbeat.from())) {
                boolean isMember = core.membership().contains(server.id);
                coverage.count(isMember ? Counter.LEADERS_UNKNOWN_TO_MEMBER : Counter.LEADERS_UNKNOWN_TO_JOINER);
            }
        }
    }

    /**
     * The counter to increase if this pre-vote is refused. Empty for a request of an earlier term, because the term
     * alone explains that refusal.
     */
    private static Optional<Counter> refusalCounter(RaftCore core, PreVote request) {
        if (request.term() < core.currentTerm()) {
            return Optional.empty();
        }
        LogPosition last = new LogPosition(core.lastIndex(), core.termAt(core.lastIndex()));
        return Optional.of(
                request.last().isAtLeastAsUpToDateAs(last)
                        ? Counter.PRE_VOTES_REFUSED_LEADER_ALIVE
                        : Counter.PRE_VOTES_REFUSED_LOG_BEHIND);
    }

    private void onReadRequested(RaftCore core) {
        if (core.role() == RaftRole.LEADER && core.termAt(core.commitIndex()) != core.currentTerm()) {
            coverage.count(Counter.READS_BEFORE_OWN_COMMIT);
        }
    }

    /** Called when a server's core has produced a Ready. */
    public void onReady(NodeId id, Ready ready) {
        WatchedServer server = server(id);
        snapshots.onReady(server, ready);
        onEntries(server, ready);
        onCommitted(server, ready);
        memberships.onReady(server, ready);
        for (CoreEvent coreEvent : ready.coreEvents()) {
            marks.onCoreEvent(coreEvent);
            switch (coreEvent) {
                case CoreEvent.RoleChanged change -> elections.onRoleChanged(server, change, byNumber);
                case CoreEvent.Appended appended ->
                    server.lastProposedIndex = appended.firstIndex() + appended.count() - 1;
                case CoreEvent.ReadReady _ ->
                    coverage.count(
                            ready.role() == RaftRole.LEADER ? Counter.READS_BY_INDEX : Counter.READS_BY_FOLLOWERS);
                case CoreEvent.TransferDone _ -> coverage.count(Counter.TRANSFERS);
                case CoreEvent.ChangeRefused refused
                when refused.reason() == ChangeRefusal.TRANSFER_TIMED_OUT -> coverage.count(Counter.TRANSFERS_ABORTED);
                default -> {}
            }
        }
        for (Message message : ready.messages()) {
            if (message instanceof PreVoteReply reply) {
                onPreVoteReply(server, reply);
            }
        }
        server.recordWrites(ready);
    }

    private void onEntries(WatchedServer server, Ready ready) {
        for (EntryRun run : ready.entries()) {
            long dropped = server.log.last() - run.firstIndex() + 1;
            if (dropped > 0 && server.log.termAt(run.firstIndex()) != run.term()) {
                coverage.count(Counter.TRUNCATIONS);
                coverage.count(Counter.LONG_TRUNCATIONS, dropped >= 10 ? 1 : 0);
                memberships.onTruncated(server, run.firstIndex());
            }
            server.append(run);
        }
    }

    private void onCommitted(WatchedServer server, Ready ready) {
        long previousCommit = committedLog.last();
        for (long index = previousCommit + 1; index <= ready.commitIndex(); index++) {
            long term = server.log.termAt(index);
            committedLog.append((int) index, 1, term);
            if (ready.role() == RaftRole.LEADER && term < ready.term()) {
                coverage.count(Counter.COMMITTED_INDIRECTLY);
            }
        }
        if (ready.commitIndex() > previousCommit
                && memberships.onCommitted(server, previousCommit, ready.commitIndex())) {
            updateVoters();
        }
        server.commitIndex = ready.commitIndex();
    }

    /** Matches a reply with its request. Replies are sent in the order of the requests. */
    private void onPreVoteReply(WatchedServer server, PreVoteReply reply) {
        if (!server.preVoteRefusalCounters.isEmpty()) {
            server.preVoteRefusalCounters.remove().filter(_ -> !reply.granted()).ifPresent(coverage::count);
        }
    }

    /** Called before a server sends this message. */
    public void onSent(Message message) {
        sent.mark(message);
        switch (message) {
            case RequestVoteReply reply
            when !reply.granted() -> {
                HardState state = server(reply.from()).hardState;
                if (state.currentTerm() == reply.term()
                        && state.votedFor().isPresent()
                        && !state.votedFor().get().equals(reply.to())) {
                    elections.onContested(reply.term());
                }
            }
            case InstallSnapshot chunk -> snapshots.onSent(chunk, server(chunk.to()));
            case AppendEntriesAccepted reply -> {
                WatchedServer follower = server(reply.from());
                follower.acknowledgedTerm = reply.term();
                follower.acknowledgedIndex = reply.matchIndex();
            }
            default -> {}
        }
    }

    /** Called before the delivery of a message that bypasses the core. */
    public void onDelivered(NodeMessage message) {
        received.mark(message);
    }

    /** Adds the counts that are only known at the end of the run. */
    public Coverage finish() {
        elections.finish();
        return coverage;
    }
}
