/**
 * The sending side: dials peers, queues and streams frames, and detects lost peers. The {@code wire} package defines
 * hello, probe, session and stream.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.transport.http.outbound;
