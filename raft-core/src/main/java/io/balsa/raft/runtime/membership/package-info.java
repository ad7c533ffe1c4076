/** Self-managed membership: when a node may bootstrap, how it asks to join, and what the leader's policy decides (ADR 112). */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.runtime.membership;
