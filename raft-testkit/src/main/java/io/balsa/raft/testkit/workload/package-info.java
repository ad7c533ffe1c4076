/** The clients of a simulated cluster, and the checks of the results that they receive. Not exported. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.workload;
