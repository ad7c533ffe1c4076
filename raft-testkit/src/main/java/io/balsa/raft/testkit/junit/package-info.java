/** A JUnit extension that runs a cluster. Needs JUnit Jupiter 5 or 6, which the testkit does not bring. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.junit;
