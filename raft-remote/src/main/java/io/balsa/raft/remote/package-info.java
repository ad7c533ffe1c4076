/** Remote access to a cluster: an endpoint on each node, and a client that finds the leader and retries safely. */
package io.balsa.raft.remote;
