package io.balsa.raft.internal.runtime.apply;

import static io.balsa.raft.internal.node.SteppedNode.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.apply.SnapshotTrigger.Kind;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@DisplayName("LargeStateTest: With a state of 200 MB and commands of 100 bytes")
class LargeStateTest {

    private static final long STATE_BYTES = 200_000_000;
    private static final int STEP = 5000;
    private static final long CHEAP_NANOS = 1000;
    private static final long SLOW_NANOS = 1_000_000;
    private static final EntryRun RUN = EntryRun.of(1, 1, EntryKind.COMMAND, Collections.nCopies(STEP, new byte[100]));

    private AppliedPosition position = new AppliedPosition(voters(1, 2, 3), true);

    /** What the volume leaves for the log and the next snapshot. */
    private long spaceBytes = Long.MAX_VALUE;

    private long compactedBytes;

    /** The settings pass through a {@link RaftConfig}, which copies them. */
    private SnapshotTrigger trigger(Kind kind, long id, UnaryOperator<SnapshotConfig.Builder> settings) {
        SnapshotConfig given = settings.apply(SnapshotConfig.builder()).build();
        SnapshotConfig copy = RaftConfig.builder().snapshots(given).build().snapshots();
        return new SnapshotTrigger(
                copy,
                () -> 0,
                kind,
                NodeId.of(id),
                () -> STATE_BYTES,
                () -> spaceBytes - (position.bytes() - compactedBytes));
    }

    private SnapshotTrigger trigger(Kind kind, UnaryOperator<SnapshotConfig.Builder> settings) {
        return trigger(kind, 1, settings);
    }

    private long entriesUntilDue(SnapshotTrigger trigger, long commandNanos) {
        trigger.taken(position.entries(), position.bytes(), position.applyNanos());
        long before = position.entries();
        while (!trigger.isDue(position, false)) {
            position.advance(RUN, position.index() + STEP);
            position.addApplyNanos(STEP * commandNanos);
        }
        return position.entries() - before;
    }

    private long trailingEntries(SnapshotTrigger trigger, long commandNanos) {
        entriesUntilDue(trigger, commandNanos);
        return trigger.trailingEntries(position).applyAsLong(STATE_BYTES);
    }

    @Test
    @DisplayName("a full snapshot writes two to four bytes for each byte of commands")
    void costsInProportion() {
        long entries = entriesUntilDue(trigger(Kind.FULL, defaults -> defaults), CHEAP_NANOS);

        assertThat(STATE_BYTES / (100.0 * entries)).isBetween(2.0, 4.0);
    }

    @Test
    @DisplayName("slow commands and incremental snapshots do not wait for the log to grow, but a database's copy does")
    void waitsOnlyIfItPays() {
        assertThat(entriesUntilDue(trigger(Kind.FULL, defaults -> defaults), SLOW_NANOS))
                .isBetween(100_000L, 125_000L);
        assertThat(entriesUntilDue(trigger(Kind.INCREMENTAL, defaults -> defaults), CHEAP_NANOS))
                .isBetween(100_000L, 125_000L);
        assertThat(entriesUntilDue(trigger(Kind.DATABASE_COPY, defaults -> defaults), SLOW_NANOS))
                .isBetween(1_900_000L, 2_500_000L);
    }

    @Test
    @DisplayName("the nodes take their snapshots at least 30,000 commands apart")
    void nodesAreStaggered() {
        List<Long> due = LongStream.rangeClosed(1, 3)
                .mapToObj(id -> entriesUntilDue(trigger(Kind.FULL, id, defaults -> defaults), CHEAP_NANOS))
                .sorted()
                .toList();

        assertThat(List.of(due.get(1) - due.get(0), due.get(2) - due.get(1))).allMatch(gap -> gap >= 30_000);
    }

    @Test
    @DisplayName("a threshold that is set applies exactly, even if it equals the default")
    void explicitThresholds() {
        assertThat(entriesUntilDue(trigger(Kind.FULL, set -> set.everyEntries(100_000)), CHEAP_NANOS))
                .isEqualTo(100_000);
        assertThat(entriesUntilDue(trigger(Kind.FULL, set -> set.everyBytes(RUN.sizeBytes())), CHEAP_NANOS))
                .isEqualTo(STEP);
        assertThat(entriesUntilDue(trigger(Kind.FULL, set -> set.minLogPercent(0)), CHEAP_NANOS))
                .isLessThanOrEqualTo(125_000);
        assertThat(trailingEntries(trigger(Kind.FULL, set -> set.trailingEntries(10_000)), CHEAP_NANOS))
                .isEqualTo(10_000);
    }

    @Test
    @DisplayName("changing the thresholds of a running node keeps its minLogPercent")
    void changeKeepsThePercentage() {
        SnapshotTrigger trigger = trigger(Kind.DATABASE_COPY, set -> set.minLogPercent(0));

        trigger.change(SnapshotConfig.builder().everyEntries(STEP).build());

        assertThat(entriesUntilDue(trigger, CHEAP_NANOS)).isEqualTo(STEP);
    }

    @Test
    @DisplayName("a fifth of the state stays in the log for absent members")
    void keepsEntriesForAbsentMembers() {
        long entries = trailingEntries(trigger(Kind.FULL, defaults -> defaults), CHEAP_NANOS);

        assertThat(100 * entries).isBetween(STATE_BYTES / 6, STATE_BYTES / 5);
    }

    @Test
    @DisplayName(
            "that fifth is counted in bytes, also if commands differ in size or a snapshot follows another at once")
    void countsTheLatestEntries() {
        SnapshotTrigger trigger = trigger(Kind.FULL, defaults -> defaults);
        EntryRun large = EntryRun.of(1, 1, EntryKind.COMMAND, List.of(new byte[1_000_000]));
        for (int i = 0; i < 5000; i++) {
            position.advance(large, position.index() + 1);
            position.addApplyNanos(CHEAP_NANOS);
        }
        assertThat(100 * trailingEntries(trigger, CHEAP_NANOS)).isBetween(STATE_BYTES / 6, STATE_BYTES / 5);

        trigger.taken(position.entries(), position.bytes(), position.applyNanos());
        position.advance(large, position.index() + 1);
        position.addApplyNanos(SLOW_NANOS);

        assertThat(100 * trigger.trailingEntries(position).applyAsLong(STATE_BYTES))
                .isBetween(STATE_BYTES / 6, STATE_BYTES / 5);
    }

    @Test
    @DisplayName("no extra entries stay if a snapshot is the faster way to catch up, or if there is no other member")
    void keepsNoEntriesInVain() {
        assertThat(trailingEntries(trigger(Kind.FULL, defaults -> defaults), SLOW_NANOS))
                .isEqualTo(10_000);
        assertThat(trailingEntries(trigger(Kind.INCREMENTAL, defaults -> defaults), CHEAP_NANOS))
                .isEqualTo(10_000);
        position = new AppliedPosition(voters(1), true);
        assertThat(trailingEntries(trigger(Kind.FULL, defaults -> defaults), CHEAP_NANOS))
                .isEqualTo(10_000);
    }

    @ParameterizedTest
    @CsvSource({
        "FULL, 3, 8, 67",
        "FULL, 1, 8, 67",
        "INCREMENTAL, 3, 8, 67",
        "DATABASE_COPY, 3, 8, 67",
        "FULL, 1, 1000000000, 200",
        "INCREMENTAL, 3, 1000000000, 200"
    })
    @DisplayName("large commands stay only within 64 MiB or a fifth of the snapshot, unless their number is set")
    void limitsTheDefaultNumberOfEntries(Kind kind, long members, long snapshotBytes, long megabytes) {
        position = new AppliedPosition(voters(LongStream.rangeClosed(1, members).toArray()), true);
        EntryRun large = EntryRun.of(1, 1, EntryKind.COMMAND, List.of(new byte[1_000_000]));
        for (int i = 0; i < 500; i++) {
            position.advance(large, position.index() + 1);
            position.addApplyNanos(SLOW_NANOS);
        }

        assertThat(trigger(kind, defaults -> defaults).trailingEntries(position).applyAsLong(snapshotBytes))
                .isBetween(megabytes - 1, megabytes);
        assertThat(trigger(kind, set -> set.trailingEntries(10_000))
                        .trailingEntries(position)
                        .applyAsLong(snapshotBytes))
                .isEqualTo(10_000);
    }

    @ParameterizedTest
    @EnumSource(names = {"FULL", "DATABASE_COPY"})
    @DisplayName("on a tight volume, the default log leaves half of the spare space free")
    void leavesSpaceForTheNextSnapshot(Kind kind) {
        spaceBytes = STATE_BYTES + 10_000_000;
        SnapshotTrigger trigger = trigger(kind, defaults -> defaults);

        assertThat(entriesUntilDue(trigger, CHEAP_NANOS)).isBetween(100_000L, 125_000L);
        // The earlier trailing entries hold 40 MB, so 50 MB are spare.
        assertThat(trigger.trailingEntries(position).applyAsLong(STATE_BYTES)).isBetween(220_000L, 250_000L);
    }

    @Test
    @DisplayName("a little log costs no snapshot while the volume has far more to spare")
    void sharesLittleSpareSpace() {
        spaceBytes = STATE_BYTES + 120_000_000;

        assertThat(entriesUntilDue(trigger(Kind.FULL, defaults -> defaults), CHEAP_NANOS))
                .isBetween(190_000L, 250_000L);
    }

    @Test
    @DisplayName("the default log takes what a volume has to spare, and a set percentage takes what it needs")
    void growsWithTheSpareSpace() {
        spaceBytes = STATE_BYTES + (128 << 20) + 100_000_000;
        assertThat(entriesUntilDue(trigger(Kind.DATABASE_COPY, defaults -> defaults), CHEAP_NANOS))
                .isBetween(450_000L, 550_000L); // the other half is for the growth of the state

        compactedBytes = position.bytes();
        assertThat(entriesUntilDue(trigger(Kind.DATABASE_COPY, set -> set.minLogPercent(100)), CHEAP_NANOS))
                .isGreaterThan(1_900_000L);
    }

    @Test
    @DisplayName("one large command after a restart does not displace the entries from before it")
    void keepsEntriesOfUnknownSize() {
        position.advance(EntryRun.of(1, 1, EntryKind.COMMAND, List.of(new byte[4_000_000])), 1);
        position.addApplyNanos(CHEAP_NANOS);

        assertThat(trigger(Kind.FULL, defaults -> defaults)
                        .trailingEntries(position)
                        .applyAsLong(8))
                .isEqualTo(10_000);
    }

    @Test
    @DisplayName("a small database on a small volume still waits for its log to grow")
    void needsLittleSpaceForASmallSnapshot() {
        SnapshotConfig often = SnapshotConfig.builder().everyEntries(1000).build();
        SnapshotTrigger trigger = new SnapshotTrigger(
                often,
                () -> 0,
                Kind.DATABASE_COPY,
                NodeId.of(1),
                () -> 30_000_000,
                () -> 150_000_000 - position.bytes());

        assertThat(entriesUntilDue(trigger, CHEAP_NANOS)).isGreaterThan(300_000L);
    }

    @Test
    @DisplayName("the log does not give way to a snapshot that needs the space of an older one in any case")
    void takesNoSnapshotsInVain() {
        long stateBytes = 10 * STATE_BYTES;
        SnapshotTrigger trigger = new SnapshotTrigger(
                SnapshotConfig.defaults(),
                () -> 0,
                Kind.FULL,
                NodeId.of(1),
                () -> stateBytes,
                () -> stateBytes * 3 / 4 - position.bytes());

        assertThat(entriesUntilDue(trigger, 0)).isGreaterThan(6_000_000L);
    }
}
