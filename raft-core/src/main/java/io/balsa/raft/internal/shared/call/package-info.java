/** What code inside a state machine learns from its thread. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.shared.call;
