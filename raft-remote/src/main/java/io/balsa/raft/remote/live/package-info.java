/**
 * Advanced: the parts of the page that shows a cluster live, fed by server-sent events. Applications need none of them,
 * and serve the page with {@link io.balsa.raft.remote.RaftEndpoint.Builder#livePage}.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.remote.live;
