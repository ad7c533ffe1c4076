package io.balsa.raft.internal.core.identity;

/** What the <em>header</em> ahead of a message says about its sender. */
public interface PeerFacts {

    /** Whether the message had no header. An empty node may send none, and the first release never does. All other facts are then blank. */
    boolean isAbsent();

    /** The history at the end of the sender's log. */
    History history();

    /** Whether that history's id is known to be committed. */
    boolean established();

    /** See {@link HistoryFacts#requiresHistoryIds}. */
    boolean requiresHistoryIds();

    /** The highest library level that the sender supports. */
    int maxLibrary();

    long storeId();

    /** The receiver's {@linkplain HistoryFacts#isEnrolled enrolled} store, according to the sender's log; 0 if there is none. */
    long enrolledStore();

    /** The sender's {@link Evidence}: the id of a committed history that it heard of while it was empty; otherwise 0. */
    long heardOf();

    Report report();
}
