/**
 * The clients of a simulated cluster, and the checks of the results that they receive. {@code RegisterWorkload} tests
 * the library, and {@code CommandWorkload} tests a user's state machine. Both record proposals and results in a
 * {@code Ledger}. Codes such as R1 name the invariants of {@code docs/internals/invariants.md}. Not exported.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.workload;
