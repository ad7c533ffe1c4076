/**
 * The simulated environment: virtual time, and seeded replacements for a node's clock, threads, network and disk. Not exported.
 *
 * <p>Events run one at a time, so the same seed always gives the same run.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.world;
