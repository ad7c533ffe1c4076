/**
 * The external decisions of a simulated run: its options, its scheduled faults, the <em>fate</em> of each message (its
 * delay, loss or duplication) and the <em>steps</em> (requests) of clients. Not exported.
 *
 * <p>A run has two phases. Faults are injected during the <em>chaos phase</em>; in the <em>liveness phase</em> that follows, the cluster
 * must recover. The <em>operator</em> is a simulated administrator who sends admin requests.
 *
 * <p>Every decision has its own key (the third AppendEntries from 1 to 2, the seventh step of client 2), and its value
 * depends only on the seed and that key. The shrinker can therefore remove one decision without shifting the others.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.plan;
