/** A key-value store that hashes its keys over many Raft groups. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.examples.sharded;
