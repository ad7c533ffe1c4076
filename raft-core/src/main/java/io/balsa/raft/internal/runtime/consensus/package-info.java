/**
 * Drives the consensus core on one thread: batches proposals and reads, tracks their outcomes, and dispatches the core's work.
 *
 * <p>This package knows no feature. A feature plugs in through {@code FeatureTask}, {@code MessageFilter}, {@code ProposalFilter},
 * {@code ProposalHook} or {@code InputObserver}, and acts through the {@code FeatureContext} that it is given.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.runtime.consensus;
