/** Pending proposals and reads, and the completion of their futures. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.runtime.request;
