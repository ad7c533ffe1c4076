/** Joins a backup and the logs after it into the entries of one history. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.cli.replay;
