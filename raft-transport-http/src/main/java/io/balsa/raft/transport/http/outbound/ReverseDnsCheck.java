package io.balsa.raft.transport.http.outbound;

import static io.balsa.raft.transport.http.support.TransportLog.LOG;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.http.wire.Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;

/**
 * Warns of a name service that is slow to tell the name of an address. The JDK's HTTPS server asks for that before it says a word to
 * anybody who connects, and nobody can keep it from doing so: if the answer takes long enough, no connection is ever made.
 */
final class ReverseDnsCheck {

    private static final Duration SLOW = Duration.ofMillis(500);

    private ReverseDnsCheck() {}

    /** Asks for the name of a peer, as the server will when it connects. May take long. */
    static void warnIfSlow(NodeId self, Address peer) {
        try {
            byte[] address = InetAddress.getByName(peer.host()).getAddress();
            long start = System.nanoTime();
            InetAddress.getByAddress(address).getHostName();
            Duration taken = Duration.ofNanos(System.nanoTime() - start);
            if (taken.compareTo(SLOW) > 0) {
                LOG.warn(
                        "{}: reverse DNS takes {} ms for {}, which delays each connection from that host; add all nodes to the hosts file",
                        self,
                        taken.toMillis(),
                        peer.host());
            }
        } catch (UnknownHostException e) {
            // whoever dials it will say so
        }
    }
}
