package io.balsa.raft.internal.core.identity;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.storage.LogPosition;
import java.util.Optional;
import java.util.SortedMap;

/** What the rules may read of this server's Raft state. The consensus core implements it. */
public interface ServerFacts {

    NodeId self();

    /** The id of the store that holds this server's votes and entries. */
    long storeId();

    RaftRole role();

    long currentTerm();

    Optional<NodeId> votedFor();

    Optional<NodeId> leader();

    long commitIndex();

    long lastIndex();

    /** The end of the log. */
    LogPosition last();

    boolean hasEntry(LogPosition position);

    /** Whether the log has lost entries that no leader has replaced yet. */
    boolean isUnderRepair();

    /** The latest membership, committed or not. */
    Membership membership();

    /** The index of that membership; 0 if it is the initial membership. */
    long membershipIndex();

    /** The stores that the first entry names; none if an earlier release wrote that entry. */
    SortedMap<NodeId, Long> initialStores();

    /** The store that the log names for a member, in its latest membership or else its first entry; 0 if there is none. */
    long storeOf(NodeId member);

    /** Whether this server is a voter in the latest membership or, while that is not committed, in the previous membership. */
    boolean hasSeat();

    /** Like {@link #storeOf}, for a voter of the membership that gives this server its seat. */
    long storeInSeat(NodeId voter);

    /** The core consults these rules in every election, so it holds their state. */
    VoterIdentities seats();
}
