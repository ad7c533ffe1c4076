/** Visits every group of a cluster, for the commands that take {@code --all-groups}. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.cli.scan;
