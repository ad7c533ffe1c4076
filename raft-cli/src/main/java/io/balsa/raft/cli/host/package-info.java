/** The commands for hosts of many groups. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.cli.host;
