package io.balsa.raft.rocksdb;

import org.rocksdb.RocksDBException;

/** The write batch that consecutive commands share. Reads see all earlier writes, including those in the batch. */
public interface RocksBatch extends RocksView {

    /** Sets a key's value. No key is reserved. */
    void put(byte[] key, byte[] value) throws RocksDBException;

    /** Deletes a key, if it exists. */
    void delete(byte[] key) throws RocksDBException;

    /**
     * The log time of the running command or {@code advance}, in milliseconds.
     *
     * @throws IllegalStateException in {@code levelChanged}, or if the commands are not {@link TimedRocksCommands}
     */
    default long time() {
        throw new IllegalStateException("log time is known only in apply and advance of TimedRocksCommands");
    }
}
