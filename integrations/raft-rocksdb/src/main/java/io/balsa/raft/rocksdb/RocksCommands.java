package io.balsa.raft.rocksdb;

import io.balsa.raft.Command;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDBException;

/** The application's logic for a {@link RocksStateMachine}. Methods are called one at a time, and an exception stops the node. */
@FunctionalInterface
public interface RocksCommands {

    /**
     * Applies a command deterministically. Let a {@link RocksDBException} propagate: the other nodes do not get it. From library
     * level 6, a {@link io.balsa.raft.CommandFailedException} undoes the command's writes. Below that level, throw it before the first write.
     *
     * @return the result for the proposer; never null
     */
    byte[] apply(RocksBatch batch, Command command) throws RocksDBException;

    /** Handles {@link io.balsa.raft.StateMachine#levelChanged}, under the rules of {@link #apply}. */
    default void levelChanged(RocksBatch batch, int from, int to) throws RocksDBException {}

    /**
     * Tunes caches, compression and the like each time the database opens, which a restore repeats. The adapter closes both
     * options, but not objects set on them.
     *
     * <p>The node refuses to start with a compaction filter or FIFO compaction, which drop data. Every node must have the same
     * comparator and kind of table; no other tuning can change a result. The adapter resets a few options with a warning;
     * {@code docs/guides/databases.md} lists them.
     */
    default void configure(DBOptions database, ColumnFamilyOptions data) {}
}
