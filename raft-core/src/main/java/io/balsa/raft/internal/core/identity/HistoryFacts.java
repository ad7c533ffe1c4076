package io.balsa.raft.internal.core.identity;

import io.balsa.raft.cluster.NodeId;
import java.util.SortedMap;

/** What this server's log says about its {@link History}. The core treats those entries as opaque, so the runtime implements this view. */
public interface HistoryFacts {

    /** The history at the end of the log. A leader may still overwrite it. */
    History latestHistory();

    /** The history as of the last entry that is known to be committed. */
    History committedHistory();

    /** Whether the history id at the end of the log can no longer be overwritten. */
    boolean isEstablished();

    /** Whether the first entry chooses a history id and is not known to be committed. */
    boolean isBootstrapping();

    /** Whether the committed library level is 2 or above, so that every member sends headers. */
    boolean requiresHistoryIds();

    /** Whether the store belonged to a member when that level was activated. Such a store may hold data without a history id. */
    boolean isEnrolled(long storeId);

    /** The stores that the first entry names. {@link ServerFacts#initialStores} follows this value until the log has a membership entry. */
    SortedMap<NodeId, Long> initialStores();
}
