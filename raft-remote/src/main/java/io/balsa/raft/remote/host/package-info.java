/** Internal: the routes that an endpoint adds for a host of many groups. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.remote.host;
