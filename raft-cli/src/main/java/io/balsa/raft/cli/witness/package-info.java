/** {@code balsa witness}, the only command that runs a node. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.cli.witness;
