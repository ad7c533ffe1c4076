package io.balsa.raft.testkit.coverage;

import org.jspecify.annotations.Nullable;

/** An event of lease reads or views. Runs of nodes and of hosts share the code that counts it, but each kind of run has its own floor. */
public enum ReadEvent {
    LEASE_READ_WITHOUT_CORE(Counter.LEASE_READS_WITHOUT_CORE, HostCounter.LEASE_READS_WITHOUT_CORE),
    PAUSE_AFTER_COMMIT(Counter.PAUSES_AFTER_COMMITS, HostCounter.PAUSES_AFTER_COMMITS),
    PAUSE_AFTER_TIMEOUT_NOW(Counter.PAUSES_AFTER_TIMEOUT_NOW, HostCounter.PAUSES_AFTER_TIMEOUT_NOW),
    QUERY_ON_VIEW(Counter.QUERIES_ON_VIEWS, HostCounter.QUERIES_ON_VIEWS),
    ANSWER_DISCARDED(Counter.ANSWERS_DISCARDED, HostCounter.ANSWERS_DISCARDED),
    RESTORE_DURING_QUERY(Counter.RESTORES_DURING_QUERIES, HostCounter.RESTORES_DURING_QUERIES),
    CLEAR_DURING_QUERY(Counter.CLEARS_DURING_QUERIES, HostCounter.CLEARS_DURING_QUERIES),
    LEVEL_CHANGE_DURING_QUERY(Counter.LEVEL_CHANGES_DURING_QUERIES, HostCounter.LEVEL_CHANGES_DURING_QUERIES),
    QUARANTINE_DURING_QUERY(Counter.QUARANTINES_DURING_QUERIES, null),
    STOP_DURING_QUERY(Counter.STOPS_DURING_QUERIES, HostCounter.STOPS_DURING_QUERIES);

    private final Counter ofNodes;
    private final @Nullable HostCounter ofHosts; // null if no run of hosts has the event

    ReadEvent(Counter ofNodes, @Nullable HostCounter ofHosts) {
        this.ofNodes = ofNodes;
        this.ofHosts = ofHosts;
    }

    public void countIn(Coverage coverage) {
        coverage.count(ofNodes);
        if (ofHosts != null) {
            coverage.count(ofHosts);
        }
    }
}
