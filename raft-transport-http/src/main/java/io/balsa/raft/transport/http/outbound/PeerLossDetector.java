package io.balsa.raft.transport.http.outbound;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.http.wire.Address;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;

/**
 * Reports a lost stream to the receiver, and detects that the peer's process is dead. The process counts as dead if the
 * peer closed its streams and its address then refuses a connection. A dead machine, a network fault or a paused
 * process causes no refusal: the connection times out, or the kernel accepts it.
 *
 * <p>A late heartbeat would make a dead leader look alive, so a peer is reported as dead only after its last inbound
 * stream has been read to the end. Only the timer thread uses this class.
 */
final class PeerLossDetector {

    /**
     * The kernel first retransmits a SYN after one second, and this timeout is shorter. Within that time, a
     * {@link ConnectException} can only mean that the connection was refused.
     */
    private static final int CONNECT_TIMEOUT_MILLIS = 500;

    private final NodeId peer;
    private final LinkServices services;
    private boolean outboundLost; // the outbound stream has ended or could not be opened
    private boolean wasAlive; // the peer was connected, and has not timed out or been reported as dead since

    PeerLossDetector(NodeId peer, LinkServices services) {
        this.peer = peer;
        this.services = services;
    }

    /** Records that the main outbound stream is open. */
    void onOpened() {
        outboundLost = false;
        wasAlive = true;
    }

    /** Records a silence timeout, which does not show that the process is dead, and returns the reason to log. */
    String onSilenceTimeout() {
        wasAlive = false;
        return "the peer has been silent for " + services.silenceTimeout().toMillis() + " ms";
    }

    /** Reports that an outbound stream has ended or could not be opened. */
    void onOutboundLost(Address address) {
        outboundLost = true;
        services.receiver().onUnreachable(peer);
        checkIfDead(address);
    }

    /** Records that the peer closed an inbound stream. That proves it was alive, even if this node never reached it. */
    void onInboundClosed(Address address) {
        wasAlive = true;
        checkIfDead(address);
    }

    private void checkIfDead(Address address) {
        if (mayBeDead()) {
            services.executor().execute(() -> {
                if (isRefusedAt(address)) {
                    services.timer().execute(this::onRefused);
                }
            });
        }
    }

    private void onRefused() {
        if (mayBeDead()) {
            wasAlive = false;
            services.receiver().onGone(peer);
        }
    }

    private boolean mayBeDead() {
        return wasAlive && outboundLost && !services.hasInboundStream().test(peer);
    }

    /** Uses a plain socket, because the HTTP client does not distinguish a refusal from other connection failures. */
    private static boolean isRefusedAt(Address address) {
        InetSocketAddress resolved = address.resolved();
        if (resolved.isUnresolved()) {
            return false;
        }
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(resolved, CONNECT_TIMEOUT_MILLIS);
            return false;
        } catch (ConnectException _) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }
}
