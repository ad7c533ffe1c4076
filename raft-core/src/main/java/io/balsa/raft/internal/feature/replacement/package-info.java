/** Replaces a corrupt snapshot with a peer's (ADR 115). {@code SnapshotFetcher} asks for one, and {@code SnapshotDonor} serves one. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.feature.replacement;
