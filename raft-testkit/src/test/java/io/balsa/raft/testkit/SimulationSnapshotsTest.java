package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.SimulationFailure.Kind;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@DisplayName("SimulationSnapshotsTest: A simulation of a state machine with snapshots")
class SimulationSnapshotsTest {

    private static final int SEEDS = 12;

    /** Counts all commands, and separately the commands of odd length. A command's result reveals only the total. */
    private static class Counting implements StateMachine {

        long all;
        long odd;

        @Override
        public byte[] apply(Command command) {
            all++;
            odd += command.data().length % 2;
            return Long.toString(all).getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            long allNow = all;
            long oddNow = odd;
            return Optional.of(out -> {
                DataOutputStream data = new DataOutputStream(out);
                data.writeLong(allNow);
                data.writeLong(oddNow);
            });
        }

        @Override
        public void restore(InputStream in) throws IOException {
            DataInputStream data = new DataInputStream(in);
            all = data.readLong();
            odd = data.readLong();
        }

        String state() {
            return all + " " + odd;
        }
    }

    /** Leaves the count of odd commands out of its snapshots. */
    private static final class IncompleteSnapshots extends Counting {

        @Override
        public void restore(InputStream in) throws IOException {
            super.restore(in);
            odd = 0;
        }
    }

    /** Reads its state only when the snapshot is written, not when it is captured. */
    private static final class LateCapture extends Counting {

        @Override
        public Optional<SnapshotWriter> snapshot() {
            return Optional.of(out -> super.snapshot().orElseThrow().writeTo(out));
        }
    }

    /** Adds a restored snapshot to its state instead of replacing it. */
    private static final class Accumulating extends Counting {

        @Override
        public void restore(InputStream in) throws IOException {
            long before = all;
            super.restore(in);
            all += before;
        }
    }

    /** Cannot read what it has written. */
    private static final class Unreadable extends Counting {

        @Override
        public void restore(InputStream in) throws IOException {
            throw new IOException("unknown format");
        }
    }

    private static <M extends Counting> SimulationReport run(Supplier<M> machines, boolean withState) {
        Simulation<M> simulation = Simulation.of(machines).servers(3).seeds(1, SEEDS);
        return (withState ? simulation.state(Counting::state) : simulation).run();
    }

    private static void assertSnapshotFailure(SimulationReport report) {
        assertThat(report.failures())
                .isNotEmpty()
                .allMatch(failure -> failure.kind() == Kind.SNAPSHOT, "is about snapshots");
    }

    @Test
    @DisplayName("passes if the snapshots hold the whole state")
    void passes() {
        run(Counting::new, /* withState= */ true).assertPassed();
    }

    @Test
    @DisplayName("detects a snapshot that omits part of the state")
    void incompleteSnapshot() {
        SimulationReport report = run(IncompleteSnapshots::new, /* withState= */ true);

        assertSnapshotFailure(report);
        assertThat(report.failures().get(0).message()).contains("restored from a snapshot", "does not hold all");
    }

    @Test
    @DisplayName("detects a wrong restore from results alone, without state comparison")
    void restoreAddsToTheState() {
        SimulationReport report = run(Accumulating::new, /* withState= */ false);

        assertSnapshotFailure(report);
        assertThat(report.failures().get(0).message()).contains("restored from a snapshot");
    }

    @Test
    @DisplayName("detects a snapshot that includes commands applied after its capture")
    void lateCapture() {
        assertSnapshotFailure(run(LateCapture::new, /* withState= */ true));
    }

    @Test
    @DisplayName("detects a snapshot that cannot be read")
    void unreadable() {
        SimulationReport report = run(Unreadable::new, /* withState= */ false);

        assertSnapshotFailure(report);
        assertThat(report.failures().get(0).message()).contains("java.io.IOException: unknown format", "restore");
        assertThat(report.failures().get(0).cause()).containsInstanceOf(IOException.class);
    }
}
