/** Checks the invariants of a running cluster, with a global view that no server has. Not exported. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.oracle;
