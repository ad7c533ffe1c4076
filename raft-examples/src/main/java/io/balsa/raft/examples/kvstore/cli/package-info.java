/** The server command and the commands for keys. The operator commands come from raft-cli. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.examples.kvstore.cli;
