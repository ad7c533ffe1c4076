/** Applying entries, completing their futures, and capturing and restoring snapshots. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.runtime.apply;
