package io.balsa.raft.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.typed.Codec;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

class RocksLargeCommandTest {

    private static final int LIMIT = 6 << 20;
    private static final int COPIES = 3;

    @TempDir
    private static Path directory;

    @RegisterExtension
    final RaftCluster<RocksStateMachine> cluster = RaftCluster.byId(
                    1, id -> new RocksStateMachine(directory.resolve("node-" + id), RocksLargeCommandTest::apply))
            .config(config -> config.electionTimeout(Timeouts.ABOVE_PAUSES).maxCommandBytes(LIMIT));

    /** Replaces several values with the command, so that the batch outgrows what is retained. Returns their former size. */
    private static byte[] apply(RocksBatch batch, Command command) throws RocksDBException {
        long formerBytes = 0;
        for (byte key = 0; key < COPIES; key++) {
            formerBytes +=
                    batch.get(new byte[] {key}).map(value -> value.length).orElse(0);
            batch.put(new byte[] {key}, command.data());
        }
        return Codec.int64().encode(formerBytes);
    }

    @Test
    void commandsGoOnAfterALargeBatch() {
        propose(LIMIT);

        assertThat(propose(1)).isEqualTo((long) COPIES * LIMIT);
        assertThat(propose(2)).isEqualTo(COPIES);
    }

    private long propose(int bytes) {
        return Codec.int64().decode(cluster.propose(new byte[bytes]).join().result());
    }
}
