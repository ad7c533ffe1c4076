package io.balsa.raft.testkit.coverage;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.oracle.InitialStores;
import io.balsa.raft.testkit.oracle.LeaderMessages;
import io.balsa.raft.testkit.oracle.LoggedMemberships;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** The state that {@link CoverageWatch} tracks for one server. */
final class WatchedServer {

    /** The writes of a Ready, and the time at which they were requested. */
    record Write(long number, long nanos, boolean hasHardState, Optional<SnapshotInfo> install, List<EntryRun> runs) {}

    final NodeId id;
    final TermLog log;
    final TermLog durable;
    final LoggedMemberships memberships; // in its log
    final Deque<Write> unsynced = new ArrayDeque<>();
    final List<EntryRun> written = new ArrayList<>(); // since the last sync
    final Deque<Optional<Counter>> preVoteRefusalCounters = new ArrayDeque<>(); // one per unanswered request
    int hardStatesWritten; // since the last sync
    int incarnations;
    RaftRole role = RaftRole.FOLLOWER;
    long term;
    long candidacyTerm; // the term of its candidacy; 0 if it is not a candidate
    HardState hardState = HardState.INITIAL;
    long lastProposedIndex; // the index of the last command that it appended in its current leadership
    long commitIndex;
    long nowNanos;
    long storeId;
    LeaderMessages rounds = new LeaderMessages();
    long heartbeatTerm; // the term of the last heartbeat that it received
    long acknowledgedTerm; // the term of its last AppendEntriesAccepted
    long acknowledgedIndex; // the match index in that reply
    SnapshotStage snapshotStage = SnapshotStage.NONE;

    WatchedServer(NodeId id, Membership initialMembership, TermLog committedLog) {
        this.id = id;
        log = new TermLog(committedLog);
        durable = new TermLog(committedLog);
        memberships = new LoggedMemberships(initialMembership);
    }

    /** Whether it is a voter according to its log. */
    boolean isVoter() {
        return memberships.latest().membership().isVoter(id);
    }

    /** Initializes the state from what the server recovered. */
    void onStarted(StoredState stored, List<EntryRun> runs) {
        if (storeId != stored.identity().storeId()) {
            storeId = stored.identity().storeId();
            durable.clear();
            written.clear();
        }
        hardState = stored.hardState();
        term = hardState.currentTerm();
        log.clear();
        log.compactThrough(stored.base().index());
        memberships.resetTo(stored.snapshot()
                .map(LoggedMemberships.Entry::of)
                .orElseGet(() -> new LoggedMemberships.Entry(0, InitialStores.initialMembershipOf(stored))));
        runs.forEach(this::append);
    }

    void append(EntryRun run) {
        log.append(run);
        memberships.truncateFrom(run.firstIndex());
        memberships.append(run);
    }

    /** A snapshot replaces the log or a prefix of it. */
    void install(SnapshotInfo snapshot) {
        if (log.termAt(snapshot.index()) != snapshot.last().term()) {
            log.truncateAfter((int) snapshot.index());
            memberships.resetTo(LoggedMemberships.Entry.of(snapshot));
        }
        log.compactThrough(snapshot.index());
    }

    /** Whether a write has waited this long for the disk. */
    boolean waitsForDisk(long nanos) {
        return !unsynced.isEmpty() && nowNanos - unsynced.peek().nanos >= nanos;
    }

    boolean hasProposalsInFlight() {
        return lastProposedIndex > commitIndex;
    }

    void recordWrites(Ready ready) {
        if (ready.mustSync()) {
            unsynced.add(new Write(
                    ready.number(),
                    nowNanos,
                    ready.hardState().isPresent(),
                    ready.snapshots().install(),
                    ready.entries()));
        }
        ready.hardState().ifPresent(next -> hardState = next);
    }

    /** Whether the storage was given the term and vote of a Ready, but not yet its entries. */
    boolean isBetweenWrites() {
        int states = hardStatesWritten;
        int runs = written.size();
        for (Write write : unsynced) {
            if (write.hasHardState && --states < 0) {
                return false;
            }
            if (write.hasHardState && !write.runs.isEmpty() && runs == 0) {
                return true;
            }
            runs -= write.runs.size();
            if (runs < 0) {
                return false;
            }
        }
        return false;
    }

    /** Discards the volatile state, because the process has ended. */
    void onStopped() {
        rounds = new LeaderMessages();
        unsynced.clear();
        preVoteRefusalCounters.clear();
        hardStatesWritten = 0;
        role = RaftRole.FOLLOWER;
        candidacyTerm = 0;
        lastProposedIndex = 0;
        commitIndex = 0;
    }
}
