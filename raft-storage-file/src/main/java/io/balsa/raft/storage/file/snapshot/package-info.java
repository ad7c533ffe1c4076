/**
 * Internal: writes, receives, reads and recovers snapshots.
 *
 * <p>A snapshot is a single file or a <em>file set</em>: a manifest that lists files in the directory's <em>pool</em>,
 * which stores each content once. It is a <em>draft</em> while it is written, and is <em>published</em> by renaming it
 * to its final name.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.storage.file.snapshot;
