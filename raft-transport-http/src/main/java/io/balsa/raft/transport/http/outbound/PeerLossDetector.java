package io.balsa.raft.transport.http.outbound;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.http.wire.Address;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;

/**
 * Tells the receiver that a stream is lost and, if there is evidence, that the peer's process is no more: the other side has
 * ended the streams, and then its address refuses a connection. Where the peer's machine or the network is down, or the process
 * stands still, connections are not refused: the dial gets no answer, or is accepted by the system.
 *
 * <p>Of a peer that is gone nothing may be delivered afterwards: a late heartbeat would bring a dead leader back to life. So
 * this waits until its last stream to us has been read to its end.
 *
 * <p>All methods are for the timer thread.
 */
final class PeerLossDetector {

    /**
     * How long to wait for the refusal. Shorter than the first interval after which a system repeats its attempt, a second:
     * within that, the only thing that it can report is that it was refused.
     */
    private static final int CONNECT_TIMEOUT_MILLIS = 500;

    private final NodeId peer;
    private final LinkServices services;
    private boolean lost; // our main stream, or there never was one that could be made
    private boolean wasAlive; // the peer was, and nobody but itself has ended that since

    PeerLossDetector(NodeId peer, LinkServices services) {
        this.peer = peer;
        this.services = services;
    }

    /** Our main stream is open, so there is a peer. */
    void opened() {
        lost = false;
        wasAlive = true;
    }

    /** We are about to end a stream on which the peer does not answer, for this reason. That tells nothing of its process. */
    String timedOut() {
        wasAlive = false;
        return "the peer has been silent for " + services.silenceTimeout().toMillis() + " ms";
    }

    /** There is no stream to the peer any more, or still none. */
    void lost(Address address) {
        lost = true;
        services.receiver().onUnreachable(peer);
        probeIfSuspect(address);
    }

    /** The peer has ended a stream to us. There was one, so there was a peer, whether or not we have ever reached it. */
    void inboundClosed(Address address) {
        wasAlive = true;
        probeIfSuspect(address);
    }

    private void probeIfSuspect(Address address) {
        if (isSuspect()) {
            services.executor().execute(() -> {
                if (isRefusedAt(address)) {
                    services.timer().execute(this::refused);
                }
            });
        }
    }

    private void refused() {
        if (isSuspect()) {
            wasAlive = false;
            services.receiver().onGone(peer);
        }
    }

    private boolean isSuspect() {
        return wasAlive && lost && !services.hasInboundStream().test(peer);
    }

    /** Not by the HTTP client, which does not tell a refusal from other reasons for which there is no connection. */
    private static boolean isRefusedAt(Address address) {
        InetSocketAddress resolved = address.resolved();
        if (resolved.isUnresolved()) {
            return false;
        }
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(resolved, CONNECT_TIMEOUT_MILLIS);
            return false;
        } catch (ConnectException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
