/**
 * Watches: reads that wait until the result of their query changes (ADR 109). {@code WatchSlots} admits a watch, and
 * {@code ParkedReads} keeps it on the apply thread.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.feature.watch;
