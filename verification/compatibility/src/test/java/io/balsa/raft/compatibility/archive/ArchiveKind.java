package io.balsa.raft.compatibility.archive;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** The archives that a release writes: their servers, and the application of each group. */
enum ArchiveKind {
    /** Three servers of {@code kvstore.jar}. */
    KVSTORE(3, 0),
    /** A snapshot that {@link #KVSTORE} exported. */
    KVSTORE_EXPORT(1, 0),
    MEMORY_NODE(1, 0),
    SQLITE_NODE(1, 0),
    ROCKSDB_NODE(1, 0),
    ENCRYPTED_NODE(1, 0),
    LARGE_RESULTS(1, 0),
    STORED_KEYS(1, 0),
    /** Two full replicas and a witness, which have all shortened their logs. */
    WITNESS(3, 0),
    HOST(1, 4),
    ROCKSDB_OPTIONS(1, 4),
    DEADLINES(1, 3),
    /** A backup of all groups of {@link #DEADLINES}. */
    BACKUP(1, 3),
    FAILURES(1, 3),
    /** A node that was restored before its first command, so that its log holds every request for a token. */
    RESTORED_NODE(1, 0),
    UNUSUAL_PROGRAMS(1, 2),
    /** Two voters that have bootstrapped without the third, whose store is empty. Only releases up to 8 do that. */
    MISSED_BOOTSTRAP(3, 0);

    private final int servers;
    private final int hostedGroups;

    ArchiveKind(int servers, int hostedGroups) {
        this.servers = servers;
        this.hostedGroups = hostedGroups;
    }

    int servers() {
        return servers;
    }

    boolean isHost() {
        return hostedGroups > 0;
    }

    /** A standalone node has group 0. */
    List<Integer> groups() {
        return IntStream.range(0, Math.max(1, hostedGroups)).boxed().toList();
    }

    boolean isWitness(int server) {
        return this == WITNESS && server == servers;
    }

    boolean isKvstore() {
        return this == KVSTORE || this == KVSTORE_EXPORT;
    }

    /** Whether the archive holds a backup in place of data directories. */
    boolean isBackup() {
        return this == KVSTORE_EXPORT || this == BACKUP;
    }

    /** Whether the leader's log lacks its first entries, so that a new member needs a snapshot. */
    boolean lacksFirstEntries() {
        return isBackup() || this == RESTORED_NODE || this == WITNESS;
    }

    Application application(int group, Path database) {
        return switch (this) {
            case KVSTORE, KVSTORE_EXPORT -> new Kvstore();
            case MEMORY_NODE, ENCRYPTED_NODE, WITNESS, MISSED_BOOTSTRAP -> new JsonValues();
            case SQLITE_NODE -> new SqlScripts(database);
            case ROCKSDB_NODE -> new RocksValues(database, RocksValues.Option.PREFIX_FILTER);
            case LARGE_RESULTS -> new LargeResults();
            case STORED_KEYS -> new StoredKeys();
            case RESTORED_NODE -> new Leases();
            case UNUSUAL_PROGRAMS -> group == 0 ? new ObjectGraph() : new PlainCoordination();
            case HOST ->
                switch (group) {
                    case 0 -> new JsonValues();
                    case 1 -> new SqlScripts(database);
                    case 2 -> new RocksValues(database, RocksValues.Option.PREFIX_FILTER);
                    default -> FailingSql.behindACatchingWrapper(database);
                };
            case ROCKSDB_OPTIONS -> new RocksValues(database, RocksValues.Option.UNUSUAL.get(group));
            case DEADLINES, BACKUP ->
                switch (group) {
                    case 0 -> new Leases();
                    case 1 -> new Alarms.InSqlite(database);
                    default -> new Alarms.InRocks(database);
                };
            case FAILURES ->
                switch (group) {
                    case 0 -> new FailingTables();
                    case 1 -> FailingSql.plain(database);
                    default -> new FailingRocks(database);
                };
        };
    }

    String fileName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
