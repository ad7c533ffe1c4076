/** The backup of all groups into a directory, and its restore. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.cli.backup;
