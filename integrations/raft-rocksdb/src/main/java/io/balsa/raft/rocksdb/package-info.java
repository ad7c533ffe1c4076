/**
 * Replicates a RocksDB database: use {@link io.balsa.raft.rocksdb.RocksService} for typed commands, or pass your
 * {@link io.balsa.raft.rocksdb.RocksCommands} to a {@link io.balsa.raft.rocksdb.RocksStateMachine}. Commands write to a
 * {@link io.balsa.raft.rocksdb.RocksBatch}, and queries read a {@link io.balsa.raft.rocksdb.RocksView}.
 *
 * <p><b>Advanced:</b> {@link io.balsa.raft.rocksdb.RocksImport} starts a cluster from an existing directory.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.rocksdb;
