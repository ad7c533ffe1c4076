/**
 * The replicated state, which snapshots and databases store together: the state machine, sessions, log time, feature levels, the
 * history id and the hash of all results.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.runtime.state;
