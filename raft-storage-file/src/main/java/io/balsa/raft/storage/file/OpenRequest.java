package io.balsa.raft.storage.file;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

    /**
     * The node's requests for the coming open.
     *
     * @param resumeIndex the index at which the state machine resumes; 0 if it needs the snapshot
     * @param discardedStore the id of the store whose log and snapshots are to be discarded
     */
    record OpenRequest(long resumeIndex, OptionalLong discardedStore) {

 static final OpenRequest NONE = new OpenRequest(0, OptionalLong.empty());
}
