/** The endpoint's internals: routing, batch execution and the listener. Not API. */
package io.balsa.raft.remote.server;
