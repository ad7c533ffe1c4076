package io.balsa.raft.rocksdb;

import io.balsa.raft.Command;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDBException;

/** The application's logic for a {@link RocksStateMachine}. Methods are called one at a time. */
@FunctionalInterface
public interface RocksCommands {

    /**
     * Applies a command deterministically. Let a {@link RocksDBException} propagate: the other nodes do not get it, so it stops
     * this one. From library level 6, a {@link io.balsa.raft.CommandFailedException} undoes the command's writes. Below that level, throw it before the first write.
     * Any other exception counts as a bug, as in {@link io.balsa.raft.StateMachine#apply}.
     *
     * <p>Undoing takes at most about as long as the writes since the previous failure. Using the batch on another thread stops the node,
     * even if the command catches the exception.
     *
     * @return the result for the proposer; never null
     */
    byte[] apply(RocksBatch batch, Command command) throws RocksDBException;

    /** Handles {@link io.balsa.raft.StateMachine#levelChanged}, under the rules of {@link #apply}. An exception stops the node. */
    default void levelChanged(RocksBatch batch, int from, int to) throws RocksDBException {}

    /**
     * Tunes caches, compression and the like each time the database opens, which a restore repeats. The adapter closes both
     * options, but not objects set on them.
     *
     * <p>The node refuses to start with a compaction filter or FIFO compaction, which drop data. Every node must have the same
     * comparator and kind of table; no other tuning can change a result.
     *
     * <p>Never change those two, because nothing else can read the files that they wrote; the adapter warns about a comparator, and about
     * plain tables with a prefix extractor. A scan visits the keys in the comparator's order. It crosses prefixes and uses no prefix
     * filters, so prefix extractors, Bloom filters and hash indexes are allowed. Plain tables cannot seek across prefixes, so with a prefix
     * extractor each scan reads from the database's first key. A comparator on top of that is refused, because no scan would be correct. If
     * such a database already exists, it opens with a warning, and its commands must not scan.
     *
     * <p>The adapter restores the defaults of these options, with a warning:
     *
     * <ul>
     *   <li>{@code setMemTableConfig}, other than a skip list. Hash memtables lose keys that are shorter than the prefix, and all others
     *       sort for each scan.
     *   <li>{@code setInplaceUpdateSupport}. An iterator, such as that of {@code balsa verify}, would see later writes.
     *   <li>{@code setUnorderedWrite}, in a service with concurrent queries. A query could see a part of a command.
     *   <li>{@code setMinTombstonesForRangeConversion}. Queries would write to the memtable.
     *   <li>{@code setExperimentalMempurgeThreshold}. It replaces flushes, which are the adapter's only way to persist data.
     *   <li>{@code setBestEffortsRecovery}. A missing file would open an older state without an error.
     *   <li>{@code setDbPaths}, {@code setCfPaths} and {@code setEnv(RocksMemEnv)}. Snapshots would miss files. A database that already has
     *       files in other paths keeps the paths, and its snapshots fail until you stop the node and move those {@code .sst} files into
     *       {@code live} in the adapter's directory.
     *   <li>{@code setWalDir}. The adapter writes no log, but a restored copy would replay and delete the logs that it finds there.
     *   <li>{@code setRecycleLogFileNum}. RocksDB would reject every write that skips its log.
     *   <li>{@code setAllowMmapWrites} with {@code setAllowFAllocate(false)}. A flush would crash the JVM.
     *   <li>{@code setPersistStatsToDisk}. The database can fail to open while compaction lags.
     * </ul>
     *
     * <p>It also always sets {@code createIfMissing}, {@code createMissingColumnFamilies}, {@code atomicFlush} and {@code paranoidChecks},
     * and clears {@code errorIfExists}. RocksDB itself rejects some combinations, such as pipelined writes with atomic flushes. Only a
     * {@link RocksImport} calls a merge operator.
     */
    default void configure(DBOptions database, ColumnFamilyOptions data) {}
}
