/**
 * The simulated environment: virtual time, and seeded replacements for a node's clock, threads, network and disk. Not
 * exported.
 *
 * <p>Events run one at a time, so the same seed always gives the same run. An <i>agent</i> is the work of one of a
 * node's threads, and a <i>duty cycle</i> is one iteration of that thread's loop. An <i>incarnation</i> is one process
 * from its start to its end.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.world;
