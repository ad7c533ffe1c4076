/** Serves an endpoint's routes in any HTTP server. Not exported. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.remote.routing;
