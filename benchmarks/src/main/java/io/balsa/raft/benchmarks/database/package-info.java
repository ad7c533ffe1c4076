/** Benchmarks of the SQLite and RocksDB adapters. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.benchmarks.database;
