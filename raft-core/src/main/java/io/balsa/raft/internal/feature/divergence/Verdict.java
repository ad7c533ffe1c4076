package io.balsa.raft.internal.feature.divergence;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.state.HashSpan;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The outcome of comparing the reports for one checkpoint. Immutable. */
public sealed interface Verdict {

    /** The index whose hashes were compared. */
    long checkpoint();

    /** A quorum has the same hash, and no reporting server has newly diverged. */
    record Agreed(long checkpoint) implements Verdict {}

    /**
     * A quorum has the same hash, and some servers have a different one. A diverged server is not reported again,
     * unless the check has forgotten the server or the server has agreed in the meantime.
     *
     * @param minority the servers to quarantine; request the {@link HashSpan} of each
     * @param majority the servers with the quorum's hash; request the span of any one as the reference
     */
    record Diverged(long checkpoint, SortedSet<NodeId> minority, SortedSet<NodeId> majority) implements Verdict {
        public Diverged {
            minority = Collections.unmodifiableSortedSet(new TreeSet<>(minority));
            majority = Collections.unmodifiableSortedSet(new TreeSet<>(majority));
        }
    }

    /**
     * A quorum has reported, but no quorum has the same hash. Some state machine is faulty, but it is not known which.
     * A later report may still complete a quorum for one hash.
     *
     * @param hashes the hash of each server that has reported
     */
    record Undecidable(long checkpoint, SortedMap<NodeId, Long> hashes) implements Verdict {
        public Undecidable {
            hashes = Collections.unmodifiableSortedMap(new TreeMap<>(hashes));
        }
    }
}
