/** Example programs, and the little code that they share. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.examples;
