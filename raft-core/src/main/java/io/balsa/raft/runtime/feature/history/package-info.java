/**
 * Keeps the logs of different bootstraps apart, and activates feature levels (ADRs 25 and 57). {@code HistoryGate} stamps and checks
 * every frame. {@code BootstrapGuard} decides whether an empty node may bootstrap. {@code GroupStateCoordinator} appends the entries
 * that change the levels. Other features read the group's state from {@code GroupLog}.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.runtime.feature.history;
