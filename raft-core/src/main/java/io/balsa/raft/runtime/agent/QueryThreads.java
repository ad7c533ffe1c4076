package io.balsa.raft.runtime.agent;

import io.balsa.raft.async.SharedThreads;
import java.util.concurrent.Executor;

/**
 * The threads that run queries on views.
 *
 * @param perReplica how many of the threads one replica may occupy
 */
public record QueryThreads(Executor executor, int perReplica) {

    /** The pool of this process. */
    public static final QueryThreads SHARED =
            new QueryThreads(SharedThreads.QUERIES, SharedThreads.QUERIES_PER_REPLICA);
}
