package io.balsa.raft.explore;

import io.balsa.raft.cluster.NodeId;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * The bounds of an exploration of three voters that lose their disks. Each run may also propose one command.
 *
 * @param elections how many elections may begin, which also bounds the term
 * @param entries the longest log. A state with a longer log is checked, but has no successors
 */
record DiskScope(int elections, int entries, int wipes, int restarts, Set<Option> options) {

    enum Option {
        /** An operator may request a bootstrap from any empty node, at any time. The default is the automatic bootstrap. */
        EXPLICIT,
        SELF_MANAGED,
        /** Each node's first process may win a first election without a voter, and leave its seat empty, as release 8 did. */
        MAJORITY,
        /** Each node's first process would write a first entry that names no store, and needs only a majority. Node 1 starts unmarked. */
        EARLIER_ENTRY,
        /** With an earlier release's entry, the first stores of nodes 2 and 3 have no mark either. */
        UNMARKED,
        /** The first entry sets library level 1, as that of a peer of release 8 does. */
        LEVEL_ONE,
        /** One vote or seat confirmation at a time may be delayed without limit. */
        LATE_VOTES,
        /** The delayed message may be a vote request, an entry or an acknowledgement. */
        LATE_ENTRIES,
        /** The message with the first entry may be lost, so that a store that was never wiped is first told of the history. */
        LOST_FIRST_ENTRY,
        /** A run ends with the first victory after its last election has begun. */
        ENDS_AT_VICTORY,
        /** A voter may lose its disk in its documented window. The search then reports only the loss of the command. */
        OPEN_WINDOW
    }

    static DiskScope of(int elections, int entries, int wipes, int restarts, Option... options) {
        Set<Option> chosen = EnumSet.noneOf(Option.class);
        Collections.addAll(chosen, options);
        return new DiskScope(elections, entries, wipes, restarts, chosen);
    }

    boolean startsUnmarked(NodeId id) {
        return has(Option.EARLIER_ENTRY) && (id.value() == 1 || has(Option.UNMARKED));
    }

    boolean startsByMajority() {
        return has(Option.MAJORITY) || has(Option.EARLIER_ENTRY);
    }

    boolean has(Option option) {
        return options.contains(option);
    }
}
