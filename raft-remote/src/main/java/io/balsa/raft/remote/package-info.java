/**
 * Remote access to a cluster: start a {@link io.balsa.raft.remote.RaftEndpoint} beside each node, and call it with a
 * {@link io.balsa.raft.remote.RaftClient}. The client finds the leader and retries safely.
 *
 * <p>A {@link io.balsa.raft.remote.RemoteGroup} addresses one group, {@link io.balsa.raft.remote.ClientTls} creates TLS
 * contexts, and {@link io.balsa.raft.remote.RequestRejectedException} reports a failure that a retry cannot fix.
 *
 * <p><b>Advanced:</b> {@link io.balsa.raft.remote.GroupQueries} answers queries in place of the state machine.
 *
 * <p>Applications use this package, the types that the subpackage {@code http} recommends, and the clients in {@code admin}. The other
 * exported types, including all of {@code live}, stay compatible, but applications should not need them.
 */
package io.balsa.raft.remote;
