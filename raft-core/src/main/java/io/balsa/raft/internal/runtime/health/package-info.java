/** Health checks, stall detection and address validation. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.runtime.health;
