package io.balsa.raft.testkit.conformance;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.testkit.workload.NoLevel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Checks a {@link DurableStateMachine} against its contract, without a node and with any test framework. With JUnit:
 *
 * <pre>{@code
 * DatabaseConformance.checks().stream().map(check -> dynamicTest(check.name(), () -> check.run(subject, tempDir)))
 * }</pre>
 *
 * <p>A crash is imitated by copying the files of the open database, between calls and while a restore reads its input. The
 * copy is what a killed process would leave on disk, so it cannot reveal a missing fsync or a crash inside {@code commit}.
 *
 * <p>The checks run at {@linkplain ApplicationLevel application level} 1. As on a node, a constructor, {@code open} and {@code close} get no level.
 */
public final class DatabaseConformance {

    private interface Body {
        void run(DatabaseFixture<?> fixture) throws IOException;
    }

    /** One rule of the contract. Immutable. */
    public static final class Check {

        private final String name;
        private final Body body;

        private Check(String name, Body body) {
            this.name = name;
            this.body = body;
        }

        /** A hyphenated name that stays the same in later versions. */
        public String name() {
            return name;
        }

        /**
         * Runs the check on the calling thread and closes the state machines it created.
         *
         * @param directory an existing directory, in which the check leaves its databases
         * @throws AssertionError if the state machine breaks the rule or throws; the message begins with the check's name
         */
        public void run(DatabaseUnderTest<?> subject, Path directory) {
            var _ = ApplicationLevel.callAt(1, () -> {
                runBody(subject, directory);
                return this;
            });
        }

        private void runBody(DatabaseUnderTest<?> subject, Path directory) {
            try (DatabaseFixture<?> fixture =
                    new DatabaseFixture<>(subject, Files.createTempDirectory(directory, name))) {
                body.run(fixture);
            } catch (IOException | RuntimeException e) {
                throw new AssertionError(name + ": " + e.getMessage(), e);
            }
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static final int MAX_RECORD_BYTES = 16 << 20;

    private static final List<Check> CHECKS = List.of(
            new Check("resumes-after-close", DatabaseConformance::resumesAfterClose),
            new Check("stores-record-changes", DatabaseConformance::storesRecordChanges),
            new Check("batch-sees-its-own-writes", DatabaseConformance::batchSeesItsOwnWrites),
            new Check("close-discards-the-transaction", DatabaseConformance::closeDiscardsTheTransaction),
            new Check("crash-leaves-whole-transactions", DatabaseConformance::crashLeavesWholeTransactions),
            new Check("advance-belongs-to-the-transaction", DatabaseConformance::advanceBelongsToTheTransaction),
            new Check("capture-is-point-in-time", DatabaseConformance::captureIsPointInTime),
            new Check("restore-replaces-everything", DatabaseConformance::restoreReplacesEverything),
            new Check("restore-is-crash-atomic", DatabaseConformance::restoreIsCrashAtomic),
            new Check("restore-reports-read-errors", DatabaseConformance::restoreReportsReadErrors),
            new Check("clear-is-complete-and-atomic", DatabaseConformance::clearIsCompleteAndAtomic),
            new Check("linked-files-never-change", DatabaseConformance::linkedFilesNeverChange),
            new Check("refuses-a-second-user", DatabaseConformance::refusesASecondUser));

    private DatabaseConformance() {}

    /** All checks. */
    public static List<Check> checks() {
        return CHECKS;
    }

    /**
     * Runs all checks, as {@link Check#run} does.
     *
     * @throws AssertionError for the first that fails
     */
    public static void assertConforms(DatabaseUnderTest<?> subject, Path directory) {
        CHECKS.forEach(check -> check.run(subject, directory));
    }

    private static void resumesAfterClose(DatabaseFixture<?> fixture) throws IOException {
        var replica = fixture.replicaAt(2);
        replica.reopenAndCheckLastCommit();
        replica.advanceTo(3);
        replica.reopenAndCheckLastCommit();
    }

    private static void storesRecordChanges(DatabaseFixture<?> fixture) throws IOException {
        var replica = fixture.replicaAt(1);
        byte[] largest = new byte[MAX_RECORD_BYTES];
        largest[largest.length - 1] = -1;
        replica.commit(new RecordChanges(
                /* replacesAll= */ false, List.of(), Map.of(0L, new byte[1], 7L, new byte[2], 8L, new byte[3])));
        replica.commit(new RecordChanges(
                /* replacesAll= */ false, List.of(7L), Map.of(8L, new byte[] {-1}, Long.MAX_VALUE, largest)));
        replica.reopenAndCheckLastCommit();
    }

    private static void batchSeesItsOwnWrites(DatabaseFixture<?> fixture) throws IOException {
        var single = fixture.replicaAt(6);
        var batched = fixture.replicaAt(0);
        batched.applyNext();
        batched.applyAll(4);
        batched.applyNext();
        batched.commitWithAppliedIndex();
        Expect.equal(batched.results(), single.results(), "the same results as with one transaction per command");
        Expect.equal(batched.state(), single.state(), "the same state as with one transaction per command");
    }

    private static void closeDiscardsTheTransaction(DatabaseFixture<?> fixture) throws IOException {
        var replica = fixture.replicaAt(1);
        replica.applyNext();
        replica.reopenAndCheckLastCommit();
    }

    private static void crashLeavesWholeTransactions(DatabaseFixture<?> fixture) throws IOException {
        var replica = fixture.replicaAt(1);
        replica.reopenAndCheckLastCommit();
        replica.applyAll(2);
        replica.checkCrash();
        replica.commitWithAppliedIndex();
        replica.checkCrash();
        replica.snapshot();
        replica.applyNext();
        replica.checkCrash();
    }

    private static void advanceBelongsToTheTransaction(DatabaseFixture<?> fixture) throws IOException {
        var replica = fixture.replicaAt(3);
        replica.passDeadline();
        replica.checkCrash();
        replica.reopenAndCheckLastCommit();
        replica.passDeadline();
        replica.commitWithAppliedIndex();
        replica.reopenAndCheckLastCommit();
    }

    private static void captureIsPointInTime(DatabaseFixture<?> fixture) throws IOException {
        var source = fixture.replicaAt(1);
        byte[] olderSnapshot = source.snapshot();
        source.advanceTo(2);
        Object captured = source.state();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (SnapshotWriter writer = source.capture()) {
            source.advanceTo(3);
            source.restore(olderSnapshot, 1);
            source.applyAll(3);
            writer.writeTo(bytes);
        }
        var target = fixture.replicaAt(0);
        target.restore(bytes.toByteArray(), 2);
        Expect.equal(target.state(), captured, "the state at the time of the capture");
    }

    private static void restoreReplacesEverything(DatabaseFixture<?> fixture) throws IOException {
        var source = fixture.replicaAt(2);
        var target = fixture.replicaAt(5);
        target.restore(source.snapshot(), 2);
        Expect.equal(target.state(), source.state(), "the snapshot's state");
        source.advanceTo(3);
        target.advanceTo(3);
        target.reopenAndCheckLastCommit();
        Expect.equal(target.state(), source.state(), "the same state after one more command");
    }

    private static void restoreIsCrashAtomic(DatabaseFixture<?> fixture) throws IOException {
        byte[] snapshot = fixture.replicaAt(4).snapshot();
        var target = fixture.replicaAt(2);
        target.reopenAndCheckLastCommit();
        target.machine().restore(new InterruptedInput(snapshot, target::checkCrash));
        target.checkCrash();
        target.commitReplacingAllRecords(4);
        target.checkCrash();
    }

    private static void restoreReportsReadErrors(DatabaseFixture<?> fixture) throws IOException {
        byte[] snapshot = fixture.replicaAt(4).snapshot();
        var target = fixture.replicaAt(2);
        try {
            target.machine().restore(new InterruptedInput(snapshot, () -> {
                throw new IOException("injected read error");
            }));
        } catch (IOException | RuntimeException _) {
            target.close();
            target.checkCrash();
            return;
        }
        throw Expect.failure("restore returned although its input failed.");
    }

    private static void clearIsCompleteAndAtomic(DatabaseFixture<?> fixture) throws IOException {
        var replica = fixture.replicaAt(0);
        Object initial = replica.state();
        replica.advanceTo(2);
        replica.reopenAndCheckLastCommit();
        replica.machine().clear();
        replica.checkCrash();
        replica.commitReplacingAllRecords(0);
        replica.reopenAndCheckLastCommit();
        Expect.equal(replica.state(), initial, "the initial state");
    }

    private static void linkedFilesNeverChange(DatabaseFixture<?> fixture) throws IOException {
        var source = fixture.replicaAt(2);
        if (!(source.machine() instanceof FileSnapshots machine) || !machine.capturesFiles()) {
            return;
        }
        LinkedSnapshot snapshot = new LinkedSnapshot(machine, fixture.newDirectory());
        var target = fixture.replicaAt(1);
        ((FileSnapshots) target.machine()).restore(snapshot.files());
        target.commitReplacingAllRecords(2);
        Expect.equal(target.state(), source.state(), "the snapshot's state");
        source.advanceTo(4);
        source.snapshot();
        source.reopenAndCheckLastCommit();
        target.advanceTo(4);
        target.reopenAndCheckLastCommit();
        snapshot.checkUnchanged();
    }

    private static void refusesASecondUser(DatabaseFixture<?> fixture) throws IOException {
        var replica = fixture.replicaAt(1);
        NoLevel.run(() -> {
            try (DurableStateMachine second = replica.secondMachine()) {
                Expect.refusal(RuntimeException.class, "Opening a database in use", () -> second.open((_, _) -> {}));
            }
        });
        replica.advanceTo(2);
        replica.reopenAndCheckLastCommit();
    }

    /** Runs an action when half of the bytes have been read. */
    private static final class InterruptedInput extends InputStream {

        private final ByteBuffer bytes;
        private final SnapshotFile.Progress action;

        InterruptedInput(byte[] bytes, SnapshotFile.Progress action) {
            this.bytes = ByteBuffer.wrap(bytes).limit(bytes.length / 2);
            this.action = action;
        }

        @Override
        public int read() throws IOException {
            return hasMore() ? Byte.toUnsignedInt(bytes.get()) : -1;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (length > 0 && !hasMore()) {
                return -1;
            }
            int count = Math.min(length, bytes.remaining());
            bytes.get(target, offset, count);
            return count;
        }

        private boolean hasMore() throws IOException {
            if (!bytes.hasRemaining() && bytes.limit() < bytes.capacity()) {
                action.step();
                bytes.limit(bytes.capacity());
            }
            return bytes.hasRemaining();
        }
    }
}
