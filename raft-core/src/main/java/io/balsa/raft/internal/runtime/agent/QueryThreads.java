package io.balsa.raft.internal.runtime.agent;

import java.util.concurrent.Executor;

/**
 * The threads that run queries on views.
 *
 * @param perReplica how many of the threads one replica may occupy
 * @param slowShare how many of them the slow queries of all replicas may occupy
 */
public record QueryThreads(Executor executor, int perReplica, ThreadShare slowShare) {

    /** Threads that only each replica's own limit protects from slow queries. */
    public QueryThreads(Executor executor, int perReplica) {
        this(executor, perReplica, new ThreadShare(Integer.MAX_VALUE));
    }
}
