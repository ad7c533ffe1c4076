package io.balsa.raft.compatibility.archive;

import io.balsa.raft.Command;
import io.balsa.raft.StateMachine;
import io.balsa.raft.rocksdb.RocksBatch;
import io.balsa.raft.rocksdb.RocksCommands;
import io.balsa.raft.rocksdb.RocksStateMachine;
import io.balsa.raft.rocksdb.RocksView;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.BuiltinComparator;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.DbPath;
import org.rocksdb.PlainTableConfig;
import org.rocksdb.RocksDBException;

/** Counters in RocksDB, with one option. A command is the name of the counter that it increments. */
final class RocksValues implements Application, RocksCommands {

    enum Option {
        PREFIX_FILTER,
        COMPARATOR,
        PLAIN_TABLES,
        DATABASE_PATHS,
        FAMILY_PATHS;

        static final List<Option> UNUSUAL = List.of(COMPARATOR, PLAIN_TABLES, DATABASE_PATHS, FAMILY_PATHS);
    }

    private static final List<String> NAMES = List.of("ann", "bob");

    private final Path directory;
    private final Option option;
    private final RocksStateMachine database;

    RocksValues(Path directory, Option option) {
        this.directory = directory;
        this.option = option;
        database = new RocksStateMachine(directory, this);
    }

    static long count(RocksView view, String name) throws RocksDBException {
        return view.get(Texts.bytes(name)).map(Texts::text).map(Long::parseLong).orElse(0L);
    }

    @Override
    public StateMachine machine() {
        return database;
    }

    @Override
    public List<byte[]> round(long number) {
        return Texts.commands("ann", "bob", "ann");
    }

    @Override
    public List<byte[]> sequel() {
        return Texts.commands("bob");
    }

    @Override
    public List<String> state() {
        return NAMES.stream()
                .map(name -> name + " " + database.query(view -> count(view, name)))
                .toList();
    }

    /** Release 2 put table files in the other paths, and such a database has no snapshots. */
    @Override
    public boolean takesSnapshots() {
        return option != Option.DATABASE_PATHS && option != Option.FAMILY_PATHS;
    }

    @Override
    public void configure(DBOptions options, ColumnFamilyOptions data) {
        List<DbPath> elsewhere = List.of(new DbPath(Path.of(directory + "-elsewhere"), 1 << 30));
        switch (option) {
            case PREFIX_FILTER ->
                data.useCappedPrefixExtractor(2)
                        .setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(new BloomFilter(10)));
            case COMPARATOR -> data.setComparator(BuiltinComparator.REVERSE_BYTEWISE_COMPARATOR);
            case PLAIN_TABLES -> data.useFixedLengthPrefixExtractor(2).setTableFormatConfig(new PlainTableConfig());
            case DATABASE_PATHS -> options.setDbPaths(elsewhere);
            case FAMILY_PATHS -> data.setCfPaths(elsewhere);
        }
    }

    @Override
    public byte[] apply(RocksBatch batch, Command command) throws RocksDBException {
        byte[] value = Texts.bytes(count(batch, Texts.text(command.data())) + 1);
        batch.put(command.data(), value);
        return value;
    }
}
