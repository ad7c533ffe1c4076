/**
 * {@link io.balsa.raft.testkit.junit.RaftCluster} is a JUnit extension that runs a cluster. It needs JUnit Jupiter 5 or 6, which you
 * must add as a dependency yourself.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.junit;
