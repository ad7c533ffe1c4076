package io.balsa.raft.testkit.coverage;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreSettings;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.SendWindow;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.ScriptedCluster;
import io.balsa.raft.testkit.oracle.ScriptedServers;
import java.util.List;
import java.util.Optional;

/** Scripts the events of servers 1 to 5 for a coverage watch, optionally with a real core. */
final class WatchedCluster extends ScriptedServers {

    static final long TIMEOUT = 1_000_000_000L;

    final CoverageWatch watch = new CoverageWatch(initialMembership, RaftConfig.defaults(), /* servers= */ 7);

    WatchedCluster() {
        super(ScriptedCluster.voters(1, 2, 3, 4, 5));
        initialMembership.members().keySet().forEach(id -> starts(id.value(), HardState.INITIAL));
    }

    @Override
    protected void onStart(NodeId id, StoredState stored, List<EntryRun> log) {
        watch.onStart(id, stored, log);
    }

    @Override
    protected void onReady(NodeId id, Ready ready) {
        watch.onReady(id, ready);
    }

    @Override
    protected void onDurable(NodeId id, long readyNumber) {
        watch.onDurable(id, readyNumber);
    }

    /** Starts a server with this stored state. Its store id equals its node id. */
    void starts(long id, HardState state, EntryRun... entries) {
        starts(NodeId.of(id), id, state, Optional.empty(), 0, entries);
    }

    /** Starts a server with a snapshot and these entries after it. */
    void startsAfter(long id, SnapshotInfo snapshot, HardState state, EntryRun... entries) {
        starts(NodeId.of(id), id, state, Optional.of(snapshot), snapshot.index(), entries);
    }

    long count(Counter counter) {
        return watch.coverage().of(counter);
    }

    /** Builds a server's next Ready, which commits nothing unless the test says so. */
    Step ready(long id, RaftRole role, long term) {
        return step(NodeId.of(id)).role(role).term(term).commits(0);
    }

    /** A real core in this term, with this many entries of that term. The watch sees its inputs and Readies. */
    RaftCore core(long id, long term, long entries) {
        LogPosition last = entries == 0 ? LogPosition.ZERO : new LogPosition(entries, term);
        List<LogPosition> starts = entries == 0 ? List.of() : List.of(new LogPosition(1, term));
        NodeIdentity identity = new NodeIdentity("stage", NodeId.of(id), id);
        StoredState stored = new StoredState(
                identity,
                initialMembership,
                new HardState(term, Optional.empty()),
                LogPosition.ZERO,
                last,
                starts,
                List.of());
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
