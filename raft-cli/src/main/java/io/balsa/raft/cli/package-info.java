/**
 * {@code balsa.jar}, the operator tool for any Balsa service. {@link io.balsa.raft.cli.MainCommand} and
 * {@link io.balsa.raft.cli.ClientOptions} embed its commands in another program. Its other Java types are not public API.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.cli;
