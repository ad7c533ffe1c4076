package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.cluster.NodeId;
import java.util.SortedMap;

/**
 * The stores that are known to belong to a history, whatever their own logs say. The first entry lists the initial voters. The activation
 * of library level 2 lists all members instead, unless the log still needs the first list (ADRs 25 and 57).
 *
 * @param ids each member's store id; 0 for an empty seat
 * @param windowRecorded a flag that releases up to 8 set while some member's log may have an empty seat. It has no effect here, and is
 *     kept so that a state encodes to the bytes that it was read from
 */
public record KnownStores(SortedMap<NodeId, Long> ids, boolean windowRecorded) {}
