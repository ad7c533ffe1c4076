package io.balsa.raft.cluster;

import io.balsa.raft.internal.shared.support.WitnessStores;
import java.util.Objects;

/**
 * A server's cluster, node id and store id. Every file and connection carries all three, to detect a directory or peer
 * of another cluster, another node, or the same node with a wiped disk.
 *
 * @param cluster name of the cluster: 1 to {@value #MAX_CLUSTER_LENGTH} characters out of {@code A-Z a-z 0-9 . _ -}
 * @param node the node id
 * @param storeId chosen at random when the store was created, except for a tag in the id of a {@link #witness}
 */
public record NodeIdentity(String cluster, NodeId node, long storeId) {

    /** The longest name a cluster may have. */
    public static final int MAX_CLUSTER_LENGTH = 64;

    public NodeIdentity {
        Objects.requireNonNull(node, "node");
        if (!isValidName(cluster)) {
            throw new IllegalArgumentException("the name of a cluster has 1 to " + MAX_CLUSTER_LENGTH
                    + " characters out of A-Z a-z 0-9 . _ -, unlike '" + cluster + "'");
        }
    }

    private static boolean isValidName(String name) {
        boolean valid = !name.isEmpty() && name.length() <= MAX_CLUSTER_LENGTH;
        for (int i = 0; valid && i < name.length(); i++) {
            char c = name.charAt(i);
            valid = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || "._-".indexOf(c) >= 0;
        }
        return valid;
    }

    /** The cluster name under which one group of a multi-group cluster appears in files, status and log lines. */
    public static String groupName(String cluster, int group) {
        return cluster + "." + group;
    }

    /** Whether the store belongs to a witness, which votes and stores the log, but has no state. A store never changes its role. */
    public boolean witness() {
        return WitnessStores.isWitness(storeId);
    }

    @Override
    public boolean equals(Object other) { // the generated method is slow to link, which delays startup
        return other instanceof NodeIdentity that
                && cluster.equals(that.cluster)
                && node.equals(that.node)
                && storeId == that.storeId;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(storeId);
    }

    @Override
    public String toString() {
        return cluster + "/" + node + "/" + Long.toHexString(storeId);
    }
}
