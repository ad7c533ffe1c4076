package io.balsa.raft.cluster;

/**
 * A server's id. Never reuse it for another server, even after removal.
 *
 * @param value greater than zero
 */
public record NodeId(long value) implements Comparable<NodeId> {

    public NodeId {
        if (value <= 0) {
            throw new IllegalArgumentException("a node id is a positive number, not " + value);
        }
    }

    /** The id with this number. */
    public static NodeId of(long value) {
        return new NodeId(value);
    }

    @Override
    public int compareTo(NodeId other) {
        return Long.compare(value, other.value);
    }

    @Override
    public boolean equals(Object other) { // the generated method is slow to link, which delays startup
        return other instanceof NodeId that && value == that.value;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(value);
    }

    @Override
    public String toString() {
        return "n" + value;
    }
}
