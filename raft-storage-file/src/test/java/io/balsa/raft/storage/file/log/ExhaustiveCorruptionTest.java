package io.balsa.raft.storage.file.log;

import static io.balsa.raft.storage.file.fixture.Samples.contentsOf;
import static io.balsa.raft.storage.file.fixture.Samples.entries;
import static io.balsa.raft.storage.file.fixture.Samples.open;
import static io.balsa.raft.storage.file.fixture.Samples.run;
import static io.balsa.raft.storage.file.fixture.Stores.storageWithRepair;
import static io.balsa.raft.storage.file.fixture.Stores.storageWithoutRepair;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.fixture.FaultyDisk;
import io.balsa.raft.storage.file.fixture.FaultyDisk.Crash;
import io.balsa.raft.storage.file.fixture.Samples.Contents;
import io.balsa.raft.storage.file.fixture.Workload;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Corrupts a small store in every possible place, one at a time. With repair disabled, the store must open unchanged or
 * report the corruption. With repair enabled, it must hold a prefix of its log and record that entries were lost.
 */
@Tag("soak")
@DisplayName("ExhaustiveCorruptionTest: A store never returns a wrong entry or silently loses one")
class ExhaustiveCorruptionTest {

    /** The index that {@code promised()} reports if the store cannot tell where its log ended before the loss. */
    private static final long UNKNOWN_END = Long.MAX_VALUE;

    private enum Outcome {
        UNCHANGED,
        TORN_TAIL,
        REPORTED
    }

    /**
     * A store and its contents.
     *
     * @param workload the workload that wrote it
     * @param contentsIfTorn the minimum contents if its last batch is treated as torn; empty if it was closed cleanly
     */
    record Sample(String name, Workload workload, FaultyDisk disk, Contents intact, Optional<Contents> contentsIfTorn) {

        boolean isTorn(Contents found) {
            return contentsIfTorn.isPresent()
                    && found.state().hardState().equals(intact.state().hardState())
                    && found.state().base().equals(intact.state().base())
                    && found.entries().size() >= contentsIfTorn.get().entries().size()
                    && found.entries()
                            .equals(intact.entries().subList(0, found.entries().size()));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static final class Counts {

        private final Map<Outcome, Integer> withoutRepair = new EnumMap<>(Outcome.class);
        private int corruptions;
        private int lostEntries;
        private int lostNothing;
        private int lostUnknownNumber;
        private int refused;

        void print(Sample sample, String what) {
            System.out.printf(
                    "%s, %s: %d corruptions; without repair: %s; with repair: %d lost entries (%d an unknown number),"
                            + " %d had lost no entry, %d refused%n",
                    sample, what, corruptions, withoutRepair, lostEntries, lostUnknownNumber, lostNothing, refused);
        }
    }

    static Stream<Sample> samples() {
        FaultyDisk log = new FaultyDisk();
        Workload logWorkload = new Workload(log).runLogScript();
        FaultyDisk snapshots = new FaultyDisk();
        Workload snapshotWorkload = new Workload(snapshots).runSnapshotScript();
        FaultyDisk reused = new FaultyDisk();
        Workload reuseWorkload = new Workload(reused).runReuseScript();
        return Stream.of(
                closed("closed", logWorkload, log),
                closed("closed, with snapshots", snapshotWorkload, snapshots),
                notClosed("not closed", logWorkload, log),
                notClosed("not closed, with snapshots", snapshotWorkload, snapshots),
                closed("closed, in a reused file", reuseWorkload, reused),
                notClosed("not closed, in a reused file", reuseWorkload, reused));
    }

    private static Sample closed(String name, Workload workload, FaultyDisk disk) {
        return new Sample(name, workload, disk, contentsOf(disk.copy()), Optional.empty());
    }

    private static Sample notClosed(String name, Workload workload, FaultyDisk closed) {
        FaultyDisk disk = closed.copy();
        FileStorage storage = storageWithoutRepair(disk);
        LogPosition last = open(storage).last();
        storage.append(run(last.index() + 1, last.term(), "the", "last"));
        storage.append(run(last.index() + 3, last.term(), "batch"));
        storage.sync();
        FaultyDisk crashed = disk.crash(Crash.LOSE_ALL, new Random(0));
        return new Sample(name, workload, crashed, contentsOf(crashed.copy()), Optional.of(contentsOf(closed.copy())));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("samples")
    @DisplayName("when any byte is flipped")
    void everyByte(Sample sample) {
        Counts counts = new Counts();
        for (String file : sample.disk.list()) {
            int size = sample.disk.bytes(file).length;
            for (int position = 0; position < size; position++) {
                int at = position;
                check(sample, counts, file + " byte " + at, () -> {
                    FaultyDisk disk = sample.disk.copy();
                    byte[] bytes = disk.bytes(file).clone();
                    bytes[at] ^= (byte) (1 << at % Byte.SIZE);
                    disk.replace(file, bytes);
                    return disk;
                });
            }
        }
        counts.print(sample, "a bit flipped");
        assertThat(counts.withoutRepair).containsKeys(Outcome.UNCHANGED, Outcome.REPORTED);
        assertThat(counts.lostEntries).isGreaterThan(500);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("samples")
    @DisplayName("when any file is truncated at any length")
    void everyLength(Sample sample) {
        Counts counts = new Counts();
        for (String file : sample.disk.list()) {
            int size = sample.disk.bytes(file).length;
            for (int length = 0; length < size; length++) {
                int kept = length;
                check(sample, counts, file + " cut to " + kept, () -> {
                    FaultyDisk disk = sample.disk.copy();
                    disk.replace(file, Arrays.copyOf(disk.bytes(file), kept));
                    return disk;
                });
            }
        }
        counts.print(sample, "truncated");
        assertThat(counts.withoutRepair).containsKeys(Outcome.UNCHANGED, Outcome.REPORTED);
        assertThat(counts.lostEntries).isGreaterThan(500);
    }

    private static void check(Sample sample, Counts counts, String what, Supplier<FaultyDisk> corrupt) {
        counts.corruptions++;
        Outcome outcome = withoutRepair(sample, corrupt.get(), what);
        counts.withoutRepair.merge(outcome, 1, Integer::sum);
        if (outcome == Outcome.REPORTED) {
            withRepair(sample, counts, corrupt.get(), what);
        }
    }

    private static Outcome withoutRepair(Sample sample, FaultyDisk disk, String what) {
        Contents found;
        try {
            found = contentsOf(disk);
        } catch (StorageException e) {
            assertThat(e.getMessage()).as(what).contains("the store in memory");
            return Outcome.REPORTED;
        }
        if (found.equals(sample.intact)) {
            return Outcome.UNCHANGED;
        }
        assertThat(sample.isTorn(found)).as("%s: %s", what, found).isTrue();
        return Outcome.TORN_TAIL;
    }

    /**
     * Enables repair, and opens a store that was refused without repair. The store must either be refused again, or
     * record its loss and have the same state at the next opening.
     */
    private static void withRepair(Sample sample, Counts counts, FaultyDisk disk, String what) {
        FileStorage storage = storageWithRepair(disk);
        StoredState found;
        try {
            found = open(storage);
        } catch (StorageException e) {
            counts.refused++;
            return;
        }
        StoredState intact = sample.intact.state();
        assertThat(found.hardState()).as(what).isEqualTo(intact.hardState());
        // promised() is where the log ended before any loss to corruption.
        assertThat(found.promised().isAtLeastAsUpToDateAs(intact.last()))
                .as(what)
                .isTrue();
        List<LogEntry> remaining =
                entries(storage, found.base().index() + 1, found.last().index());
        boolean isPrefix = sample.workload.everHadPrefix(found.base(), remaining)
                || remaining.equals(sample.intact
                        .entries()
                        .subList(
                                0,
                                Math.min(
                                        remaining.size(),
                                        sample.intact.entries().size())));
        assertThat(remaining.isEmpty() || isPrefix)
                .as("%s: %s", what, remaining)
                .isTrue();
        if (found.promised().equals(found.last())) {
            counts.lostNothing++;
        } else {
            counts.lostEntries++;
            counts.lostUnknownNumber += found.promised().index() == UNKNOWN_END ? 1 : 0;
        }
        FaultyDisk again = disk.crash(Crash.LOSE_ALL, new Random(0));
        assertThat(open(storageWithRepair(again)))
                .as("after a second recovery, " + what)
                .isEqualTo(found);
    }
}
