package io.balsa.raft.compatibility.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.rocksdb.RocksBatch;
import io.balsa.raft.rocksdb.RocksCommands;
import io.balsa.raft.rocksdb.RocksStateMachine;
import io.balsa.raft.rocksdb.RocksView;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.LocalNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.BuiltinComparator;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.DbPath;
import org.rocksdb.PlainTableConfig;
import org.rocksdb.RocksDBException;

/** A counter on RocksDB, with options that worked in the second release and that the third one refuses. */
public record TunedRocks(Option option, Path directory) implements RocksCommands {

    enum Option {
        COMPARATOR,
        PLAIN_TABLES,
        DATABASE_PATHS,
        FAMILY_PATHS
    }

    private static final byte[] KEY = "count".getBytes(UTF_8);

    /**
     * Runs a single node for each option, which checks the count and increments it. The arguments are the directory, the expected
     * count, and whether the options that place files elsewhere must allow a snapshot too.
     */
    public static void main(String[] args) throws IOException {
        for (Option option : Option.values()) {
            Path directory = Files.createDirectories(Path.of(args[0], option.name()));
            boolean snapshot =
                    Boolean.parseBoolean(args[2]) || option == Option.COMPARATOR || option == Option.PLAIN_TABLES;
            new TunedRocks(option, directory).run(Integer.parseInt(args[1]), snapshot);
        }
        System.out.println("ok");
    }

    private void run(int expected, boolean snapshot) {
        RocksStateMachine machine = new RocksStateMachine(directory.resolve("database"), this);
        try (RaftNode node = RaftNode.builder()
                .cluster("tuned")
                .id(1)
                .member(1, "one")
                .stateMachine(machine)
                .storage(FileStorage.open(directory.resolve("raft")))
                .transport(new LocalNetwork(1).transport())
                .build()) {
            node.start();
            node.awaitLeader().join();
            int found = node.read(ReadPolicy.LINEARIZABLE, () -> machine.query(TunedRocks::count))
                    .join();
            if (found != expected) {
                throw new AssertionError(option + ": expected " + expected + ", but found " + found);
            }
            node.propose(KEY).join();
            if (snapshot) {
                node.snapshots().trigger().join();
            }
        }
    }

    private static int count(RocksView view) throws RocksDBException {
        return view.get(KEY).map(value -> value.length).orElse(0);
    }

    @Override
    public byte[] apply(RocksBatch batch, Command command) throws RocksDBException {
        batch.put(KEY, new byte[count(batch) + 1]);
        return new byte[0];
    }

    @Override
    public void configure(DBOptions database, ColumnFamilyOptions data) {
        List<DbPath> elsewhere = List.of(new DbPath(directory.resolve("elsewhere"), 1 << 30));
        switch (option) {
            case COMPARATOR -> data.setComparator(BuiltinComparator.REVERSE_BYTEWISE_COMPARATOR);
            case PLAIN_TABLES -> data.useFixedLengthPrefixExtractor(2).setTableFormatConfig(new PlainTableConfig());
            case DATABASE_PATHS -> database.setDbPaths(elsewhere);
            case FAMILY_PATHS -> data.setCfPaths(elsewhere);
        }
    }
}
