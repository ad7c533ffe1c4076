/**
 * Internal: writes, receives, reads and recovers snapshots.
 *
 * <p>A snapshot is a single file or a <em>file set</em>: a manifest that lists files in the directory's <em>pool</em>,
 * which stores files with equal contents only once. Either kind has a <em>stream</em>, the byte sequence that a leader
 * sends or an export writes. A snapshot is a <em>draft</em> while it is written, and is <em>published</em> by renaming
 * it to its final name.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.storage.file.snapshot;
