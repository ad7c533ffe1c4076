/**
 * Advanced: {@link io.balsa.raft.imports.DatabaseImport} starts a cluster from an existing database. Applications
 * obtain one from {@code SqliteImport} or {@code RocksImport}. Its {@code Source} is an SPI for other database
 * adapters.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.imports;
