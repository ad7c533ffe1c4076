/** Options, error reporting and progress output shared by the commands. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.cli.common;
