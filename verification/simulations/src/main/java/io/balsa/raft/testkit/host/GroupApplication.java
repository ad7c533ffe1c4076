package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.MAX_WAIT;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.testkit.coverage.HostCounter;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.oracle.FullReplay;
import io.balsa.raft.testkit.oracle.SafetyOracle;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The kind of state machine that a group runs on all its hosts, and the checks that span restarts of its replicas. */
final class GroupApplication {

    /** More application levels than a run can activate. */
    static final SupportedLevels LEVELS =
            new SupportedLevels(Levels.LATEST_LIBRARY, /* minApplication= */ 1, /* maxApplication= */ 1000);

    /** A host limits how many snapshots above this size it sends concurrently. */
    static final int SMALL_SNAPSHOT_BYTES = 32 << 10;

    private final HostCluster cluster;
    private final SimulatedGroup group;
    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
    private final byte[] padding;
    private final List<CheckedListener> listeners = new ArrayList<>();
    private SupportedLevels levels = LEVELS;
    private @Nullable FullReplay replay;
    private @Nullable SafetyOracle replayedOracle; // a restore gives the group a new oracle, which ends the replay

    GroupApplication(HostCluster cluster, SimulatedGroup group) {
        this.cluster = cluster;
        this.group = group;
        Draws draws = Draws.stream(cluster.plan.seed(), "application of group " + group.id);
        for (Trait trait : List.of(Trait.DURABLE, Trait.FILE_SNAPSHOTS, Trait.BATCH_APPLY)) {
            if (draws.chance(trait == Trait.DURABLE ? 0.4 : 0.2)) {
                traits.add(trait);
            }
        }
        long seed = cluster.plan.seed();
        if (Plan.isTimed(seed)
                && (group.id == 1
                        || Draws.stream(seed, "timed group " + group.id).nextBoolean())) {
            traits.add(Trait.TIMED);
        }
        if (cluster.plan.has(Trait.VIEWS)
                && Draws.stream(seed, "views of group " + group.id).chance(0.7)) {
            traits.add(Trait.VIEWS);
        }
        // Snapshots stay small if the transfer rate is limited, because a large one would exceed every deadline.
        boolean large = cluster.plan.config().snapshots().bytesPerSecond() == 0 && draws.chance(0.2);
        int drawnBytes = large ? SMALL_SNAPSHOT_BYTES + 1000 : has(Trait.FILE_SNAPSHOTS) ? 3200 : 0;
        boolean scripted = cluster.plan.has(Trait.SCRIPTED) && group.id == 1;
        padding = new byte[scripted ? cluster.plan.sizes().paddingBytes() : drawnBytes];
        for (int i = 0; i < padding.length; i++) {
            padding[i] = (byte) draws.nextLong(); // random, so that compression does not shrink it
        }
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** The levels that a replica supports if it starts now. */
    SupportedLevels levels() {
        return levels;
    }

    /** Makes the replicas behave like those of a release without feature levels. Must be called before the first replica starts. */
    void runEarlierRelease() {
        levels = SupportedLevels.BASELINE;
        traits.clear(); // the replay that checks a database supports the latest levels
    }

    void upgrade() {
        levels = LEVELS;
    }

    /** The bytes that end every snapshot. The caller must not modify them. */
    byte[] padding() {
        return padding;
    }

    // --- databases ---

    /** Called when any replica has applied an entry of any kind. */
    void onApplied(EntryRun run, long index, byte[] result) {
        if (index == 1 && has(Trait.DURABLE) && !group.oracle.equals(replayedOracle)) {
            replay = new FullReplay(cluster.plan.config());
            replay.limitSessions(SimulatedGroup.SESSION_LIMITS);
            replayedOracle = group.oracle;
        }
        if (replay != null && group.isChecked() && group.oracle.equals(replayedOracle)) {
            replay.onApplied(run, index, result);
        }
    }

    /**
     * Compares a database with a replay of the whole log (P2). Skipped after a restore, because the log is then
     * incomplete.
     */
    void checkDatabase(NodeId host, Map<Long, byte[]> records, long dataIndex) {
        if (replay != null && group.isChecked() && group.oracle.equals(replayedOracle)) {
            replay.check(host, records, dataIndex);
            cluster.coverage.count(HostCounter.DATABASES_COMPARED);
        }
    }

    // --- the end of an episode ---

    void watch(CheckedListener listener) {
        listeners.add(listener);
    }

    /**
     * Once faults have ended, every repair must end (G6), every listener must learn its replica's role (E2), every
     * deadline must pass (T3), and every scan must end (G3).
     */
    void awaitSettled() {
        cluster.await(
                "G6",
                "the repair of a replica of " + group + " to end",
                MAX_WAIT,
                () -> group.replicasOn(group.hosts).stream().noneMatch(SimulatedReplica::isUnderRepair));
        cluster.await(
                "E2",
                "the leadership listeners of " + group + " to match the roles",
                MAX_WAIT,
                () -> listeners.stream().allMatch(CheckedListener::matchesRole));
        group.timers.awaitExpiry();
        cluster.await(
                "G3",
                "the scans of " + group + " to end",
                MAX_WAIT,
                () -> group.replicasOn(group.hosts).stream().allMatch(replica -> replica.reader.isIdle()));
        listeners.removeIf(CheckedListener::isFinished);
    }
}
