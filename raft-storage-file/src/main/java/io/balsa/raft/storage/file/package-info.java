/**
 * Durable storage in plain files: {@link io.balsa.raft.storage.file.FileStorage} for a node, and
 * {@link io.balsa.raft.storage.file.SharedFileStorage} for all groups of a host. Most applications need nothing else.
 *
 * <p>Advanced: {@link io.balsa.raft.storage.file.StoreInspection} reads and verifies a store,
 * {@link io.balsa.raft.storage.file.OfflineStore} restores one, and {@link io.balsa.raft.storage.file.Recovery} reports
 * what a startup did. {@link io.balsa.raft.storage.file.Disk} and {@link io.balsa.raft.storage.file.DiskFile} are SPI,
 * for replacing the file system.
 *
 * <p>{@code docs/internals/storage-format.md} and {@code docs/internals/storage-shared.md} specify the files and their recovery.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.storage.file;
