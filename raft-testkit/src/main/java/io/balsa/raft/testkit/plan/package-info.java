/**
 * The external decisions of a simulated run: its options, its scheduled faults, the fates of messages and the steps of
 * clients. Not exported.
 *
 * <p>Every decision has its own key (the third AppendEntries from 1 to 2, the seventh step of client 2), and its value
 * depends only on the seed and that key. The shrinker can therefore remove one decision without shifting the others.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.plan;
