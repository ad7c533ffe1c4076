/**
 * Connects the {@linkplain io.balsa.raft.internal.core.identity rules for lost disks} to a running replica, and activates feature levels (ADRs 25 and 57).
 * {@code HeaderWriter} puts a header on every frame, and {@code HistoryGate} and {@code BootstrapGuard} carry out the verdicts on received frames.
 * {@code GroupStateCoordinator} appends the entries that change the levels. Other features read the group's state from {@code GroupLog}.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.feature.history;
