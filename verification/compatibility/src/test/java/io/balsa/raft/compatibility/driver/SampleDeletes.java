package io.balsa.raft.compatibility.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RaftNode;
import io.balsa.raft.rocksdb.RocksStateMachine;
import java.io.IOException;
import java.nio.file.Path;

/**
 * A node with RocksDB whose commands delete a row, which {@link Counters} never do. From library level 7, its hashes cover that.
 *
 * <p>The golden files hold what {@link #run} wrote, so it may not change its commands.
 */
final class SampleDeletes {

    private SampleDeletes() {}

    /** Each command deletes the row of the entry before it. Two precede a snapshot, and one follows it. */
    static void run(Path store, Path database) throws IOException {
        RocksStateMachine rows = new RocksStateMachine(database, (batch, command) -> {
            byte[] key = ("row " + command.index()).getBytes(UTF_8);
            batch.delete(("row " + (command.index() - 1)).getBytes(UTF_8));
            batch.put(key, command.data());
            return key;
        });
        try (RaftNode node = SampleStores.start(store, rows)) {
            node.propose("first".getBytes(UTF_8)).join();
            node.propose("second".getBytes(UTF_8)).join();
            node.snapshots().trigger().join();
            node.propose("third".getBytes(UTF_8)).join();
        }
    }
}
