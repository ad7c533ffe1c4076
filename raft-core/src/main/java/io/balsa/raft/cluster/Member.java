package io.balsa.raft.cluster;

import io.balsa.raft.internal.shared.support.WitnessStores;
import java.util.Objects;

/**
 * A cluster member. The transport defines the address format, such as {@code http://10.0.0.1:7001}.
 *
 * @param id the node id
 * @param address not blank, at most {@value #MAX_ADDRESS_LENGTH} characters
 * @param priority the election priority, from 0 (the default) to {@value #MAX_PRIORITY}. When the leader is lost, a
 *     voter delays its first election if another voter has a higher priority. With {@code transferToPreferred}, a leader also
 *     yields to such a voter
 * @param storeId the random id of the member's storage, which reveals a wiped disk: only votes and acknowledgements
 *     from that storage count. It is 0 until the cluster has recorded it
 */
public record Member(NodeId id, String address, int priority, long storeId) {

    /** The longest address a member may have, in characters. */
    public static final int MAX_ADDRESS_LENGTH = 1024;

    /** The highest priority. */
    public static final int MAX_PRIORITY = 100;

    public Member {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(address, "address");
        if (address.isBlank() || address.length() > MAX_ADDRESS_LENGTH) {
            throw new IllegalArgumentException(
                    "the address of node " + id.value() + " must have 1 to " + MAX_ADDRESS_LENGTH + " characters");
        }
        if (priority < 0 || priority > MAX_PRIORITY) {
            throw new IllegalArgumentException("the priority of node " + id.value() + " must be 0 to " + MAX_PRIORITY);
        }
    }

    /** A member with the default priority and an unknown store. */
    public Member(NodeId id, String address) {
        this(id, address, 0, 0);
    }

    /** The member with this id and address. */
    public static Member of(long id, String address) {
        return new Member(NodeId.of(id), address);
    }

    /** The same member with another address. */
    public Member withAddress(String newAddress) {
        return new Member(id, newAddress, priority, storeId);
    }

    /** The same member with another priority. */
    public Member withPriority(int newPriority) {
        return new Member(id, address, newPriority, storeId);
    }

    /** The same member with another store id. */
    public Member withStore(long newStoreId) {
        return new Member(id, address, priority, newStoreId);
    }

    /**
     * Whether the member's recorded store belongs to a witness, which votes and stores the log, but has no state. The cluster records the
     * store when the member becomes a voter, so this is usually false for a learner.
     */
    public boolean witness() {
        return WitnessStores.isWitness(storeId);
    }

    @Override
    public boolean equals(Object other) { // the generated method is slow to link, which delays startup
        return other instanceof Member that
                && id.equals(that.id)
                && address.equals(that.address)
                && priority == that.priority
                && storeId == that.storeId;
    }

    @Override
    public int hashCode() {
        return ((id.hashCode() * 31 + address.hashCode()) * 31 + priority) * 31 + Long.hashCode(storeId);
    }

    @Override
    public String toString() {
        return id + "=" + address;
    }
}
