package io.balsa.raft.transport.http;

import io.balsa.raft.cluster.NodeId;
import java.time.Duration;
import java.util.Optional;

/**
 * The state of the link to a peer, with counters since the peer became known. Immutable; the values are not read
 * atomically.
 *
 * @param peer the peer's id
 * @param address the address dialled
 * @param state the state of the main outbound stream
 * @param connections the number of times that the main stream was opened; all but the first are reconnects
 * @param sent the traffic passed to the HTTP client, including keep-alive bytes
 * @param received the traffic received intact, including keep-alive bytes
 * @param dropped the frames not sent
 * @param queuedBytes an upper bound on the wire size of the frames queued for both streams
 * @param roundTrip the recent average round-trip time through the network and both transports; empty until measured
 * @param problem why the stream is not open, as logged; empty during the first connection attempt. While the stream is
 *     open, a problem is reported only if the peer's address has changed and the peer is not reachable at the new
 *     address. The next connection will then fail
 */
public record LinkStatus(
        NodeId peer,
        String address,
        State state,
        long connections,
        Traffic sent,
        Traffic received,
        Drops dropped,
        long queuedBytes,
        Optional<Duration> roundTrip,
        Optional<String> problem) {

    /** The connection state of a stream. */
    public enum State {
        /** The stream is being opened; frames are queued. */
        CONNECTING,
        /** The stream is open; a dead peer may go unnoticed for up to the silence timeout. */
        CONNECTED,
        /** The stream failed to open or has ended, and will be retried; frames are dropped meanwhile. */
        DISCONNECTED
    }

    /**
     * The traffic in one direction.
     *
     * @param frames the number of frames on all lanes
     * @param bytes the wire size of all frames
     */
    public record Traffic(long frames, long bytes) {}

    /**
     * Dropped frames, by cause.
     *
     * @param queueFull the lane's queue was full
     * @param noLink no connection was open or being opened
     * @param linkLost the frame was queued when the connection ended or failed to open
     * @param tooLarge the frame exceeded the size limit
     */
    public record Drops(long queueFull, long noLink, long linkLost, long tooLarge) {

        /** Frames that were not sent, whatever the cause. */
        public long total() {
            return queueFull + noLink + linkLost + tooLarge;
        }
    }

    /** Whether the main outbound stream is open. */
    public boolean connected() {
        return state == State.CONNECTED;
    }
}
