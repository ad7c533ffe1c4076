/** Agent scheduling and queues, and the environment that every agent is given. */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.runtime.agent;
