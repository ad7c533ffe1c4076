/** {@link io.balsa.raft.server.RaftServer} runs a state machine as a production service. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.server;
