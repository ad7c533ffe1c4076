/** Slow state machines and queries, clients that send at a fixed rate, and their checks. Runs of nodes and of hosts share them. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.load;
