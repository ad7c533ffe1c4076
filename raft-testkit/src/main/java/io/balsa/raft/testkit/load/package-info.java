/** Slow state machines, clients that send at a fixed rate, and the checks of both. Runs of nodes and of hosts share them. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.load;
