package io.balsa.raft.rocksdb;

import static io.balsa.raft.TimedStateMachine.NO_DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.raft.Command;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.testkit.conformance.DatabaseConformance;
import io.balsa.raft.testkit.conformance.DatabaseUnderTest;
import io.balsa.raft.typed.Codec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Log time in the adapter alone; {@code RocksLeasesTest} in verification/databases runs it in a cluster. */
final class RocksTimeTest implements DatabaseUnderTest<RocksStateMachine> {

    private static final RecordChanges POSITION = new RecordChanges(false, List.of(), Map.of(1L, new byte[1]));
    private static final Command AT_100 = new Command(7, 1, 100, ByteBuffer.allocate(0));
    private static final byte[] KEY = {1};

    /** Each command sets the only deadline 50 ms ahead, and stores the previous one under its own bytes. */
    private static final class Timer implements TimedRocksCommands {

        @Override
        public byte[] apply(RocksBatch batch, Command command) throws RocksDBException {
            batch.put(command.data(), Codec.int64().encode(nextDeadline(batch)));
            batch.put(KEY, Codec.int64().encode(batch.time() + 50));
            return new byte[0];
        }

        @Override
        public void levelChanged(RocksBatch batch, int from, int to) throws RocksDBException {
            batch.put(KEY, Codec.int64().encode(batch.time()));
        }

        @Override
        public long nextDeadline(RocksView view) throws RocksDBException {
            return view.get(KEY).map(Codec.int64()::decode).orElse(NO_DEADLINE);
        }

        @Override
        public void advance(RocksBatch batch, long now) throws RocksDBException {
            if (nextDeadline(batch) <= batch.time()) {
                batch.delete(KEY);
            }
        }
    }

    @TempDir
    private Path directory;

    @Override
    public RocksStateMachine create(Path home) {
        return new RocksStateMachine(home, new Timer());
    }

    @Override
    public byte[] command(int index) {
        return Codec.int64().encode((long) index);
    }

    @Override
    public List<String> state(RocksStateMachine machine) {
        return machine.query(view -> {
            List<String> entries = new ArrayList<>();
            view.scan(new byte[0], (key, value) -> entries.add(Arrays.toString(key) + Arrays.toString(value)));
            return entries;
        });
    }

    @Test
    @Tag("long")
    void conforms() {
        DatabaseConformance.assertConforms(this, directory);
    }

    @Test
    void theDeadlineSeesTheOpenTransaction() {
        try (RocksStateMachine machine = open(new Timer())) {
            machine.apply(AT_100);
            machine.advance(149);
            assertThat(machine.nextDeadline()).isEqualTo(150);
            machine.advance(150);
            assertThat(machine.nextDeadline()).isEqualTo(NO_DEADLINE);
        }
    }

    @Test
    void anAdvanceThatWasNotCommittedIsLostWithItsTransaction() {
        try (RocksStateMachine machine = open(new Timer())) {
            machine.apply(AT_100);
            machine.commit(POSITION);
            machine.advance(150);
        }

        try (RocksStateMachine machine = open(new Timer())) {
            assertThat(machine.nextDeadline()).isEqualTo(150);
        }
    }

    @Test
    void onlyAnEntrySuppliesTheTime() {
        try (RocksStateMachine machine = open(new Timer())) {
            machine.apply(AT_100);

            assertThatIllegalStateException()
                    .isThrownBy(() -> machine.levelChanged(1, 2))
                    .withMessageContaining("only in apply and advance");
        }
    }

    @Test
    @SuppressWarnings("UnnecessaryMethodReference") // it hides that the commands are timed
    void commandsWithoutTimeAreToldTheRemedy() {
        try (RocksStateMachine machine = open(new Timer()::apply)) {
            assertThat(machine.usesTime()).isFalse();
            assertThatIllegalStateException()
                    .isThrownBy(() -> machine.apply(AT_100))
                    .withMessageContaining("TimedRocksCommands");
        }
    }

    private RocksStateMachine open(RocksCommands commands) {
        RocksStateMachine machine = new RocksStateMachine(directory, commands);
        machine.open((key, value) -> {});
        return machine;
    }
}
