package io.balsa.raft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.BatchStateMachine;
import io.balsa.raft.Command;
import io.balsa.raft.CommandFailedException;
import io.balsa.raft.CommandValidator;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import io.balsa.raft.StateMachine;
import io.balsa.raft.testkit.SimulationFailure.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("SimulationCapabilitiesTest: A simulation of a user's state machine")
class SimulationCapabilitiesTest {

    private static final class WrongBatches implements BatchStateMachine {

        @Override
        public byte[] apply(Command command) {
            return new byte[] {1};
        }

        @Override
        public List<byte[]> applyAll(List<Command> commands) {
            return Collections.nCopies(commands.size(), new byte[] {2});
        }
    }

    private record Failing(int code) implements BatchStateMachine {

        @Override
        public byte[] apply(Command command) {
            if (command.index() % 3 == 0) {
                throw new CommandFailedException(code, "duplicate key", null);
            }
            return new byte[] {(byte) command.index()};
        }
    }

    private record Validated(int maxBytes) implements StateMachine, CommandValidator {

        @Override
        public void validate(ByteBuffer command) {
            if (command.remaining() > maxBytes) {
                throw new IllegalArgumentException("too long");
            }
        }

        @Override
        public byte[] apply(Command command) {
            validate(command.buffer());
            return new byte[0];
        }
    }

    /**
     * Logs one letter per call: o for open, e for clear, a for apply, c for commit, r for a commit that replaces all
     * records, and x for close.
     */
    private record LoggedDatabase(StringBuilder log, Map<Long, byte[]> records) implements DurableStateMachine {

        @Override
        public void open(RecordSink stored) {
            log.append('o');
            records.forEach(stored::accept);
        }

        @Override
        public void clear() {
            log.append('e');
        }

        @Override
        public byte[] apply(Command command) {
            log.append('a');
            return new byte[0];
        }

        @Override
        public void commit(RecordChanges changes) {
            log.append(changes.replacesAll() ? 'r' : 'c');
        }

        @Override
        public void close() {
            log.append('x');
        }
    }

    private static List<Kind> failuresOf(Supplier<StateMachine> machines) {
        return Simulation.of(machines).servers(3).seeds(1, 1).run().failures().stream()
                .map(SimulationFailure::kind)
                .toList();
    }

    @Tag("long")
    @Test
    @DisplayName("accepts commands that fail on every replica")
    void acceptsFailedCommands() {
        assertThat(failuresOf(() -> new Failing(19))).isEmpty();
    }

    @Test
    @DisplayName("finds failure codes that differ between replicas")
    void comparesFailureCodes() {
        AtomicInteger codes = new AtomicInteger();

        assertThat(failuresOf(() -> new Failing(codes.incrementAndGet()))).containsExactly(Kind.DIVERGENCE);
    }

    @Test
    @DisplayName("finds an applyAll that disagrees with apply")
    @Tag("long")
    void comparesBatches() {
        assertThat(failuresOf(WrongBatches::new)).containsExactly(Kind.DIVERGENCE);
    }

    @Test
    @DisplayName("applies no command that its validator refuses")
    void validates() {
        assertThat(failuresOf(() -> new Validated(8))).isEmpty();
    }

    @Test
    @DisplayName("reports a faulty command generator if the validator refuses every command")
    void needsValidCommands() {
        assertThat(failuresOf(() -> new Validated(0))).containsExactly(Kind.OPTION);
    }

    @Test
    @DisplayName("opens, commits and closes each database")
    void drivesDatabases() {
        List<StringBuilder> logs = new ArrayList<>();

        List<Kind> failures = failuresOf(() -> {
            StringBuilder log = new StringBuilder();
            logs.add(log);
            return new LoggedDatabase(log, Map.of());
        });

        assertThat(failures).isEmpty();
        assertThat(logs)
                .anyMatch(log -> log.indexOf("ac") > 0)
                .extracting(log -> log.toString().replace("ac", ""))
                .containsOnly("oerx");
    }

    @Test
    @DisplayName("refuses a database that has records, without clearing it")
    void keepsExistingDatabases() {
        StringBuilder log = new StringBuilder();

        List<Kind> failures = failuresOf(() -> new LoggedDatabase(log, Map.of(0L, new byte[1])));

        assertThat(failures).containsExactly(Kind.SUPPLIER);
        assertThat(log).doesNotContain("e");
    }
}
