/** Moves the leadership away from a slow state machine. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.feature.handover;
