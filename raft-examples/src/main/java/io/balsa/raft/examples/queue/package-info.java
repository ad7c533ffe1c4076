/** A work queue with delays, remote workers, an outbox and three application levels. Start with {@code WorkQueue}. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.examples.queue;
