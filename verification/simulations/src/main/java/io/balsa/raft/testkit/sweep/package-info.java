/**
 * A sweep runs many seeds. It passes if no run violates an invariant and every coverage counter reaches its minimum, or
 * <em>floor</em>.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.sweep;
