/** A page that shows a cluster live, fed by server-sent events; see {@code docs/cli.md}. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.remote.live;
