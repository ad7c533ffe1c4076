/**
 * The admin API: call it with an {@link io.balsa.raft.remote.admin.AdminClient} for a group, or a
 * {@link io.balsa.raft.remote.admin.HostClient} for a host. Both throw
 * {@link io.balsa.raft.remote.admin.HttpCallException}. {@code docs/reference/cli.md} lists the routes.
 *
 * <p><b>Advanced:</b> the other types are parts of the endpoint and of Balsa's tools. Applications serve the API with
 * {@link io.balsa.raft.remote.RaftEndpoint.Builder#admin} instead.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.remote.admin;
