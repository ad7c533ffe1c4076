package io.balsa.raft.storage.file.directory;

import java.util.OptionalLong;

/**
 * The options that the node sets before it opens the store.
 *
 * @param resumeIndex the index at which the state machine resumes; 0 if it needs the snapshot
 * @param discardedStore the id of the store whose log and snapshots are to be discarded
 */
public record OpenRequest(long resumeIndex, OptionalLong discardedStore) {

    public static final OpenRequest NONE = new OpenRequest(0, OptionalLong.empty());
}
