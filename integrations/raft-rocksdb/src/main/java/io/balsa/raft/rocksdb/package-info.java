/** Replicates a RocksDB database; start with {@link io.balsa.raft.rocksdb.RocksStateMachine}. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.rocksdb;
