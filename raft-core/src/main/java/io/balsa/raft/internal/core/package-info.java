/**
 * The consensus algorithm, as a deterministic state machine. Internal. It uses no threads, clocks, I/O or logging,
 * and only the random generator that it is given.
 *
 * <p>Every event enters as an {@link io.balsa.raft.internal.core.Input}, and all resulting work leaves in a
 * {@link io.balsa.raft.internal.core.Ready}. Section and figure numbers refer to Ongaro's dissertation. Each role of figure 3.3
 * is a class: {@code Follower}, {@code PreCandidate}, {@code Candidate} and {@code Leader}, each with its own state.
 *
 * <p>Start with {@code Input} and {@code Ready}; then {@code RaftCore}, the rules for all servers; then
 * {@code Follower.onAppendEntries} with figure 3.1 beside it; then {@code Campaigner}, {@code Candidate} and
 * {@code Ballot}; then {@code Leader}, {@code Replicator}, {@code Progress}, {@code CommitTracker} and {@code ReadQueue}.
 *
 * <table>
 *   <caption>The dissertation, section by section</caption>
 *   <tr><td>3.3</td><td>terms, rules for all servers</td><td>RaftCore.onReceived, Role</td></tr>
 *   <tr><td>3.4, 9.3</td><td>election, random timeouts</td><td>Follower.onTimePassed, Campaigner, Candidate, Ballot</td></tr>
 *   <tr><td>3.5</td><td>log replication</td><td>Follower.onAppendEntries, RaftLog.merge, Replicator, Progress</td></tr>
 *   <tr><td>3.6.1</td><td>election restriction</td><td>Role.onRequestVote, LogPosition</td></tr>
 *   <tr><td>3.6.2</td><td>commitment of earlier terms</td><td>CommitTracker</td></tr>
 *   <tr><td>3.8</td><td>persistence before replies</td><td>AfterSync, Outbox, RaftLog.onPersisted</td></tr>
 *   <tr><td>4.1, 4.3</td><td>memberships</td><td>MembershipHistory, Quorum</td></tr>
 *   <tr><td>6.2</td><td>a leader without a majority</td><td>Leader.onTimePassed</td></tr>
 *   <tr><td>6.4</td><td>reads</td><td>ReadQueue, ForwardedReads</td></tr>
 *   <tr><td>9.6, 4.2.3</td><td>PreVote, stickiness</td><td>PreCandidate, Role.onPreVote, RaftCore.onReceived</td></tr>
 *   <tr><td>10.2</td><td>pipelining, parallel disk writes</td><td>Ready, Inflight, ProposalQuota</td></tr>
 * </table>
 *
 * <p>These terms go beyond the dissertation:
 *
 * <ul>
 *   <li>A <em>run</em> is a batch of consecutive entries of one term and kind.
 *   <li>A <em>round</em> is one heartbeat to every follower. Rounds are numbered within a term.
 *   <li>The <em>base</em> of a log is the position just before its first entry. Compaction advances it.
 *   <li>A <em>lease promise</em> is a follower's promise not to vote for an election timeout after a heartbeat.
 *   <li>A <em>load</em> is a read from the storage, of entries or a snapshot chunk that a follower needs.
 *   <li>A <em>store</em> is a server's storage. Its random id changes when the disk is wiped.
 *   <li>A log is <em>under repair</em> if it lost acknowledged entries and no leader has resent them yet.
 *   <li>A <em>host</em> runs the servers of many Raft groups. It stops the timers of an idle, <em>quiescent</em> group.
 *       It is <em>crowded</em> while many of its groups are not quiescent.
 * </ul>
 *
 * <p>The core assumes that its peers belong to one cluster. The rules that keep other clusters and wiped disks away from it are in
 * {@code io.balsa.raft.internal.runtime.consensus.MessageGate}.
 *
 * <p>Types enforce the rule of section 3.8: a message that depends on persistent state is an
 * {@link io.balsa.raft.internal.core.message.AfterSync}, and waits for the disk. A server's own vote and entries also count only once
 * they are durable.
 *
 * <p>Collections are iterated in a defined order, so that the same inputs give the same outputs.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.core;
