package io.balsa.raft.internal.shared.support;

/**
 * The upper half of a witness's store id is a fixed tag (ADR 205). A store therefore never changes its role. The node itself, a
 * leader that has the node's reply, and every reader of a membership can tell the role from the id.
 */
public final class WitnessStores {

    private static final long TAG = 0x5749544EL; // "WITN"

    private WitnessStores() {}

    public static boolean isWitness(long storeId) {
        return storeId >>> Integer.SIZE == TAG;
    }

    /** The id of a new store of a witness. */
    public static long ofWitness(long random) {
        return TAG << Integer.SIZE | random >>> Integer.SIZE;
    }

    /** The id of a new store of a full replica. */
    public static long ofFullReplica(long random) {
        return isWitness(random) ? ~random : random;
    }
}
