/** The sending side: dials peers, queues and streams frames, and detects lost peers. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.transport.http.outbound;
