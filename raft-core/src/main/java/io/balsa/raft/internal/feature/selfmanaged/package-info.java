/**
 * Self-managed membership (ADR 112): when a node may bootstrap, how it asks to join, and what the leader's policy decides.
 * {@code SelfManagement} is the entry point.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.feature.selfmanaged;
