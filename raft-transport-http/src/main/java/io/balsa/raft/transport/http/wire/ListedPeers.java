package io.balsa.raft.transport.http.wire;

import io.balsa.raft.cluster.NodeId;
import java.util.Optional;
import java.util.function.LongConsumer;

/** The outbound side's access to the addresses that the membership lists. Thread-safe; never blocks. */
public interface ListedPeers {

    /** The member's address in the membership, or its override; empty for a non-member. */
    Optional<Address> listedAddressOf(NodeId peer);

    /**
     * Asks which process answers as this peer at an address, and passes its incarnation to the consumer. Passes nothing
     * if no such process answers or while an earlier question to the peer is open.
     */
    void identify(NodeId peer, Address address, LongConsumer onIncarnation);

    /** Drops the connections to the peer at any other address, and dials this one. */
    void returnTo(NodeId peer, Address address);
}
