/** Writing, receiving and exporting snapshots. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.runtime.snapshot;
