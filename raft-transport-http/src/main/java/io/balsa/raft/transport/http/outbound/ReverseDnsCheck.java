package io.balsa.raft.transport.http.outbound;

import static io.balsa.raft.transport.http.support.TransportLog.LOG;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.http.wire.Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;

/**
 * Warns of slow reverse DNS. The JDK's HTTPS server looks up each client's name before the TLS handshake, and that
 * cannot be turned off. If the lookup outlasts the client's timeout, no connection ever succeeds.
 */
final class ReverseDnsCheck {

    private static final Duration SLOW = Duration.ofMillis(500);

    private ReverseDnsCheck() {}

    /** Times the lookup that the server will make when this peer connects. Blocks. */
    static void warnIfSlow(NodeId self, Address peer) {
        try {
            byte[] address = InetAddress.getByName(peer.host()).getAddress();
            long start = System.nanoTime();
            InetAddress.getByAddress(address).getHostName();
            Duration taken = Duration.ofNanos(System.nanoTime() - start);
            if (taken.compareTo(SLOW) > 0) {
                LOG.warn(
                        "node={} reverse DNS takes {} ms for {}, which delays each connection from that host; add all nodes to the hosts file",
                        self.value(),
                        taken.toMillis(),
                        peer.host());
            }
        } catch (UnknownHostException _) {
            // the link reports this when it dials
        }
    }
}
