/** Internal: writes, receives, reads and recovers snapshots, as single files and as file sets. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.storage.file.snapshot;
