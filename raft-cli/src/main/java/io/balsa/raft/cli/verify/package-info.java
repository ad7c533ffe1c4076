/** {@code balsa verify}: compares the contents of a group's replicas at one log index. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.cli.verify;
