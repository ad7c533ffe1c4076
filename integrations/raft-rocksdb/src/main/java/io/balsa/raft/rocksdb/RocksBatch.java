package io.balsa.raft.rocksdb;

import org.rocksdb.RocksDBException;

/** The write batch that consecutive commands share. Reads see all earlier writes, including those in the batch. */
public interface RocksBatch extends RocksView {

    /** Sets a key's value. No key is reserved. */
    void put(byte[] key, byte[] value) throws RocksDBException;

    /** Deletes a key, if it exists. */
    void delete(byte[] key) throws RocksDBException;
}
