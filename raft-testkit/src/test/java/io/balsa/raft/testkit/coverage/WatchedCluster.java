package io.balsa.raft.testkit.coverage;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.CoreSettings;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.Notice;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Ready;
import io.balsa.raft.core.SendWindow;
import io.balsa.raft.core.SnapshotWork;
import io.balsa.raft.message.Message;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.Draws;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** Scripts the events of servers 1 to 5 for a coverage watch, optionally with a real core. */
final class WatchedCluster {

    static final long TIMEOUT = 1_000_000_000L;

    final CoverageWatch watch;
    final Membership membership;
    private final long[] readyNumbers = new long[8];

    WatchedCluster() {
        membership = Membership.ofVoters(LongStream.rangeClosed(1, 5)
                .mapToObj(id -> Member.of(id, "watched:" + id))
                .toList());
        watch = new CoverageWatch(membership, RaftConfig.defaults(), readyNumbers.length - 1);
        for (NodeId id : membership.members().keySet()) {
            starts(id.value(), HardState.INITIAL);
        }
    }

    /** Starts a server with this stored state. */
    void starts(long id, HardState state, EntryRun... entries) {
        LogPosition last = entries.length == 0 ? LogPosition.ZERO : entries[entries.length - 1].lastPosition();
        starts(id, state, LogPosition.ZERO, last, Optional.empty(), entries);
    }

    /** Starts a server with a snapshot and these entries after it. */
    void startsAfter(long id, SnapshotInfo snapshot, HardState state, EntryRun... entries) {
        LogPosition last = entries.length == 0 ? snapshot.last() : entries[entries.length - 1].lastPosition();
        starts(id, state, snapshot.last(), last, Optional.of(snapshot), entries);
    }

    private void starts(
            long id,
            HardState state,
            LogPosition base,
            LogPosition last,
            Optional<SnapshotInfo> snapshot,
            EntryRun... entries) {
        NodeIdentity identity = new NodeIdentity("watched", NodeId.of(id), id);
        watch.onStart(
                NodeId.of(id),
                new StoredState(identity, membership, state, base, last, List.of(), List.of(), snapshot),
                List.of(entries));
    }

    long count(Counter counter) {
        return watch.coverage().of(counter);
    }

    static EntryRun entries(long from, long to, long term) {
        return EntryRun.of(
                from,
                term,
                EntryKind.COMMAND,
                LongStream.rangeClosed(from, to).mapToObj(index -> new byte[4]).toList());
    }

    /** Builds a server's Ready, which is empty except for what the test adds. */
    final class ReadyBuilder {

        private final NodeId id;
        private final RaftRole role;
        private final long term;
        private final List<Notice> notices = new ArrayList<>();
        private final List<EntryRun> entries = new ArrayList<>();
        private final List<Message> messages = new ArrayList<>();
        private Optional<HardState> state = Optional.empty();
        private SnapshotWork snapshots = SnapshotWork.NONE;
        private long commitIndex;

        private ReadyBuilder(long id, RaftRole role, long term) {
            this.id = NodeId.of(id);
            this.role = role;
            this.term = term;
        }

        ReadyBuilder roleChanged() {
            notices.add(new Notice.RoleChanged(role, term, Optional.empty()));
            return this;
        }

        ReadyBuilder notice(Notice notice) {
            notices.add(notice);
            return this;
        }

        ReadyBuilder append(EntryRun run) {
            entries.add(run);
            return this;
        }

        ReadyBuilder commit(long index) {
            commitIndex = index;
            return this;
        }

        ReadyBuilder vote(long candidate) {
            state = Optional.of(new HardState(term, Optional.of(NodeId.of(candidate))));
            return this;
        }

        ReadyBuilder install(SnapshotInfo snapshot) {
            snapshots = new SnapshotWork(Optional.empty(), Optional.of(snapshot), 0);
            return this;
        }

        ReadyBuilder compactTo(long index) {
            snapshots = new SnapshotWork(Optional.empty(), Optional.empty(), index);
            return this;
        }

        ReadyBuilder send(Message message) {
            messages.add(message);
            return this;
        }

        /** Passes the Ready to the watch, without making it durable. */
        void runWithoutSync() {
            long number = ++readyNumbers[(int) id.value()];
            watch.onReady(
                    id,
                    new Ready(
                            number,
                            messages,
                            new Ready.Metadata(state, /* endsRepair= */ false),
                            entries,
                            List.of(),
                            List.of(),
                            snapshots,
                            List.of(),
                            notices,
                            new Ready.Status(role, term, Optional.empty(), commitIndex, 0)));
        }

        /** Passes the Ready to the watch, and reports it as durable. */
        void runAndSync() {
            runWithoutSync();
            watch.onDurable(id, readyNumbers[(int) id.value()]);
        }
    }

    ReadyBuilder ready(long id, RaftRole role, long term) {
        return new ReadyBuilder(id, role, term);
    }

    /** A real core in this term, with this many entries of that term. The watch sees its inputs and Readies. */
    RaftCore core(long id, long term, long entries) {
        LogPosition last = entries == 0 ? LogPosition.ZERO : new LogPosition(entries, term);
        List<LogPosition> starts = entries == 0 ? List.of() : List.of(new LogPosition(1, term));
        NodeIdentity identity = new NodeIdentity("watched", NodeId.of(id), id);
        StoredState stored = new StoredState(
                identity, membership, new HardState(term, Optional.empty()), LogPosition.ZERO, last, starts, List.of());
        SendWindow window = new SendWindow(/* maxMessages= */ 16, /* maxEntries= */ 1 << 16, /* maxBytes= */ 4096);
        CoreSettings settings = new CoreSettings(
                /* electionTimeoutNanos= */ TIMEOUT,
                /* heartbeatIntervalNanos= */ TIMEOUT / 10,
                /* preVote= */ true,
                /* checkQuorum= */ true,
                /* maxBatchBytes= */ 1024,
                window,
                /* maxUncommittedBytes= */ 1 << 16,
                /* recentBytes= */ 1 << 16);
        return new RaftCore(NodeId.of(id), settings, stored, new Draws(id), 0);
    }

    void step(RaftCore core, Input input) {
        watch.onStep(core.self(), core, input);
        core.step(input);
        if (core.hasReady()) {
            watch.onReady(core.self(), core.takeReady());
        }
    }
}
