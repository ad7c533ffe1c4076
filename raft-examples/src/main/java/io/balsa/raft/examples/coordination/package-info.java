/** Service discovery and an election with {@code raft-coordination}; see {@code docs/guides/coordination.md}. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.examples.coordination;
