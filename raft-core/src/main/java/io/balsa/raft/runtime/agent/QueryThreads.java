package io.balsa.raft.runtime.agent;

import java.util.concurrent.Executor;

/**
 * The threads that run queries on views.
 *
 * @param perReplica how many of the threads one replica may occupy
 */
public record QueryThreads(Executor executor, int perReplica) {}
