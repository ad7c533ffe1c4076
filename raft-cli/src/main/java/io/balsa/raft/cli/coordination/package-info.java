/** The commands for the keys, leases and locks of a coordination group. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.cli.coordination;
