/**
 * The storage SPI and its value types.
 *
 * <p>An application needs only {@link io.balsa.raft.storage.MemoryStorage} or
 * {@link io.balsa.raft.storage.MemoryHostStorage} for tests, and {@link io.balsa.raft.storage.SnapshotFile} if its
 * snapshots consist of files. Durable storage is in {@code raft-storage-file}. The other types are SPI.
 *
 * <p>An implementation of {@link io.balsa.raft.storage.Storage} guarantees that:
 *
 * <ol>
 * <li>writes before a successful {@code sync} survive any crash;
 * <li>an unsynced write is recovered intact or not at all, and an entry is recovered only with all earlier entries;
 * <li>term and vote change atomically;
 * <li>appending at an index permanently truncates the entries from that index on;
 * <li>corruption is reported: a storage refuses to open rather than silently lose synced data;
 * <li>a committed snapshot stays intact until newer ones replace it;
 * <li>entries are dropped only if a committed snapshot covers them.
 * </ol>
 *
 * <p>A snapshot is <em>committed</em> by {@link io.balsa.raft.storage.SnapshotSink#commit}. The <em>store</em> is the
 * data that a storage keeps for one server, and its random <em>store id</em> reveals a wiped disk.
 *
 * <p>Test an implementation with {@code io.balsa.raft.testkit.conformance} in {@code raft-testkit}.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.storage;
