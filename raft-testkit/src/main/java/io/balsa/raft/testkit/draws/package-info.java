/** The random source of the simulator. Not exported. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.draws;
