package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.StorageFixture.LATER_MEMBERSHIP;
import static io.balsa.raft.testkit.conformance.Values.announced;
import static io.balsa.raft.testkit.conformance.Values.at;
import static io.balsa.raft.testkit.conformance.Values.bytes;
import static io.balsa.raft.testkit.conformance.Values.entries;
import static io.balsa.raft.testkit.conformance.Values.run;
import static io.balsa.raft.testkit.conformance.Values.runOfSize;

import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.testkit.conformance.StorageUnderTest.Ability;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks recovery from a crash while a snapshot is taken, received or installed, or while the log is compacted. */
final class SnapshotCrashChecks {

    static final List<StoragePromise> ALL = List.of(
            promise(
                    "committed-snapshots-survive",
                    "A committed snapshot survives any crash, unless a later one replaces it.",
                    () -> new Taking(true)),
            promise(
                    "snapshots-are-whole-or-not-there",
                    "After a crash, a snapshot whose commit had not returned is either intact or absent.",
                    () -> new Taking(false)),
            promise(
                    "transfers-survive-crashes",
                    "After a crash a transfer resumes or restarts, and yields the announced snapshot.",
                    Receiving::new),
            promise(
                    "installing-is-all-or-nothing",
                    "A crash during installation leaves either the old log or the snapshot. Entries appended later never"
                            + " survive without the snapshot.",
                    () -> new Installing(false)),
            promise(
                    "synced-installing-survives",
                    "A synced snapshot installation survives any crash.",
                    () -> new Installing(true)),
            promise(
                    "compaction-survives-crashes",
                    "A crash during compaction keeps all entries after the index, and the snapshot that covers"
                            + " the rest.",
                    Compacting::new));

    private SnapshotCrashChecks() {}

    private static StoragePromise promise(String name, String sentence, Supplier<CrashScenario> scenarios) {
        return StoragePromise.withManyStores(
                name, sentence, storage -> Crashes.atEveryPoint(storage, scenarios), Ability.CRASH);
    }

    /**
     * Takes two snapshots in turn. Checks either that committed snapshots are durable, or that each snapshot is atomic.
     */
    private static final class Taking implements CrashScenario {

        private static final String FIRST = "first";
        private static final String SECOND = Values.longText();

        private final boolean checksDurability;
        private @Nullable SnapshotSink sink;
        private int committed;

        Taking(boolean checksDurability) {
            this.checksDurability = checksDurability;
        }

        @Override
        public void prepare(StorageFixture fixture) {
            fixture.appendSix();
        }

        @Override
        public List<Runnable> steps(StorageFixture fixture) {
            return List.of(
                    () -> sink = fixture.storage().beginSnapshot(at(3, 1), 2, LATER_MEMBERSHIP),
                    () -> currentSink().write(bytes(FIRST)),
                    this::commit,
                    () -> sink = fixture.storage().beginSnapshot(at(5, 2), 2, LATER_MEMBERSHIP),
                    () -> currentSink().write(bytes(SECOND)),
                    this::commit);
        }

        private SnapshotSink currentSink() {
            return Objects.requireNonNull(sink);
        }

        private void commit() {
            currentSink().commit();
            committed++;
        }

        @Override
        public void verify(StorageFixture fixture, StoredState found) {
            Optional<SnapshotInfo> first = Optional.of(announced(at(3, 1), FIRST));
            Optional<SnapshotInfo> second = Optional.of(announced(at(5, 2), SECOND));
            List<Optional<SnapshotInfo>> all = List.of(Optional.empty(), first, second);
            int recoveredNumber = all.indexOf(found.snapshot());
            if (checksDurability) {
                Expect.that(
                        recoveredNumber >= committed,
                        committed + " snapshots were committed, but found " + found.snapshot());
                return;
            }
            int maxRecoveredNumber = Math.min(committed + 1, 2);
            Expect.that(
                    recoveredNumber >= 0 && recoveredNumber <= maxRecoveredNumber,
                    committed + " snapshots were committed, but found " + found.snapshot() + " instead of "
                            + all.subList(0, maxRecoveredNumber + 1));
            found.snapshot().map(SnapshotInfo::last).ifPresent(last -> {
                String contents = last.index() == 3 ? FIRST : SECOND;
                Expect.that(
                        fixture.contentsOf(last).equals(contents),
                        "The snapshot of " + last + " has the wrong contents.");
            });
            Expect.that(
                    recoveredNumber == 2 || !fixture.hasSnapshot(at(5, 2)),
                    "A snapshot that open did not report can be opened.");
        }
    }

    /** Receives a snapshot in two parts, the first of which may be lost. */
    private static final class Receiving implements CrashScenario {

        private static final LogPosition LAST = at(9, 2);
        private static final String CONTENTS = Values.longText();
        private static final int FIRST_PART_BYTES = 200_000;

        private @Nullable SnapshotSink sink;

        @Override
        public List<Runnable> steps(StorageFixture fixture) {
            return List.of(
                    () -> sink = fixture.storage().receiveSnapshot(announced(LAST, CONTENTS)),
                    () -> currentSink().write(bytes(CONTENTS.substring(0, FIRST_PART_BYTES))),
                    () -> currentSink().close(),
                    () -> sink = fixture.storage().receiveSnapshot(announced(LAST, CONTENTS)),
                    () -> currentSink()
                            .write(bytes(CONTENTS.substring((int) currentSink().position()))));
        }

        private SnapshotSink currentSink() {
            return Objects.requireNonNull(sink);
        }

        @Override
        public void verify(StorageFixture fixture, StoredState found) {
            Expect.equal(found.snapshot(), Optional.empty(), "the snapshot when none was committed");
            Expect.that(!fixture.hasSnapshot(LAST), "An uncommitted snapshot can be opened.");
            fixture.receive(LAST, CONTENTS);
            Expect.that(fixture.contentsOf(LAST).equals(CONTENTS), "The snapshot differs from the bytes received.");
        }
    }

    /**
     * Receives a snapshot that conflicts with the log, installs it, and appends an entry after it. Checks either that a
     * synced installation is durable, or that the installation is atomic.
     */
    private static final class Installing implements CrashScenario {

        private static final LogPosition LAST = at(5, 3);

        private final boolean checksDurability;
        private @Nullable SnapshotSink sink;
        private List<LogEntry> oldLog = List.of();
        private boolean isSynced;

        Installing(boolean checksDurability) {
            this.checksDurability = checksDurability;
        }

        @Override
        public void prepare(StorageFixture fixture) {
            fixture.appendSix();
            oldLog = fixture.entriesFrom(1);
        }

        @Override
        public List<Runnable> steps(StorageFixture fixture) {
            SnapshotInfo announced = announced(LAST, "received");
            return List.of(
                    () -> sink = fixture.storage().receiveSnapshot(announced),
                    () -> Objects.requireNonNull(sink).write(bytes("received")),
                    () -> Objects.requireNonNull(sink).commit(),
                    () -> fixture.storage().installSnapshot(announced),
                    () -> fixture.storage().append(run(6, 3, "next")),
                    () -> fixture.storage().sync(),
                    () -> isSynced = true);
        }

        @Override
        public void verify(StorageFixture fixture, StoredState found) {
            List<LogEntry> entries = fixture.entriesOf(found);
            List<LogEntry> next = entries(run(6, 3, "next"));
            boolean isNew = found.base().equals(LAST)
                    && (entries.equals(next) || (entries.isEmpty() && !isSynced))
                    && found.snapshot().equals(Optional.of(announced(LAST, "received")));
            boolean isOld = found.base().equals(LogPosition.ZERO)
                    && entries.equals(oldLog)
                    && found.snapshot().isEmpty();
            if (checksDurability) {
                Expect.that(isNew || !isSynced, "The snapshot of " + LAST + " was installed, but found " + found);
            } else {
                Expect.that(isNew || isOld, "Expected the old log or the new one, but found " + found + " " + entries);
            }
        }
    }

    /** Takes a snapshot of a log of several segments, and compacts the log up to it. */
    private static final class Compacting implements CrashScenario {

        private static final int LAST = 12;
        private static final int COMPACTED = 9;

        private List<LogEntry> all = List.of();
        private boolean isTaken;

        @Override
        public void prepare(StorageFixture fixture) {
            for (int index = 1; index <= LAST; index++) {
                fixture.storage().append(runOfSize(index, 1, 1500));
            }
            fixture.storage().sync();
            all = fixture.entriesFrom(1);
        }

        @Override
        public List<Runnable> steps(StorageFixture fixture) {
            List<LogEntry> appended = new ArrayList<>(all);
            appended.addAll(entries(run(LAST + 1, 2, "next")));
            return List.of(
                    () -> fixture.takeSnapshot(at(COMPACTED, 1), "state"),
                    () -> isTaken = true,
                    () -> fixture.storage().compact(4),
                    () -> fixture.storage().compact(COMPACTED),
                    () -> all = appended,
                    () -> fixture.storage().append(run(LAST + 1, 2, "next")),
                    () -> fixture.storage().sync());
        }

        @Override
        public void verify(StorageFixture fixture, StoredState found) {
            int base = (int) found.base().index();
            Expect.that(base <= COMPACTED, "The log begins after " + found.base() + ".");
            List<LogEntry> entries = fixture.entriesOf(found);
            int end = base + entries.size();
            Expect.that(
                    end >= LAST && entries.equals(all.subList(base, end)),
                    "Entries have changed or are missing between " + found.base() + " and " + found.last() + ".");
            if (isTaken) {
                Expect.equal(found.snapshot(), Optional.of(announced(at(COMPACTED, 1), "state")), "the snapshot");
                Expect.equal(fixture.contentsOf(at(COMPACTED, 1)), "state", "its contents");
            }
        }
    }
}
