/**
 * Threads, clocks and futures around the consensus core. This package implements the public API and wires the agents
 * in its subpackages; {@code docs/internals/architecture.md} follows a proposal through them.
 *
 * <p>Agents communicate through inboxes and never wait for each other. Pending requests stay visible to other threads,
 * so that the closing thread can fail them if an agent hangs. An uncaught exception in an agent stops the node; a
 * failed sync is never retried. The core does not track the applied index, because no part of the core waits for that
 * index: the apply agent pulls committed entries by index and bounds its own queue.
 *
 * <table>
 *   <caption>Queue bounds; the settings in bytes follow {@link io.balsa.raft.RaftConfig#memoryBudget}</caption>
 *   <tr><th>queue</th><th>bound</th><th>when full</th></tr>
 *   <tr><td>pending proposals</td><td>maxPendingBytes, at both nodes if forwarded</td><td>refused</td></tr>
 *   <tr><td>proposals that wait before the log or the link to the leader</td><td>count as pending proposals; maxQueueDelay</td>
 *       <td>refused</td></tr>
 *   <tr><td>a leader's appended, unapplied commands</td><td>the window of {@code ApplyPace}</td><td>proposals wait before the log</td></tr>
 *   <tr><td>renewals that overtake waiting proposals</td><td>4,096</td><td>refused</td></tr>
 *   <tr><td>proposals and reads held while the leadership moves</td><td>count as pending; an election timeout or maxQueueDelay</td>
 *       <td>failed as not applied</td></tr>
 *   <tr><td>pending reads</td><td>maxPendingReads</td><td>refused</td></tr>
 *   <tr><td>watches, which count as pending reads</td><td>half of maxPendingReads; 16 MiB of queries</td><td>refused</td></tr>
 *   <tr><td>cancelled reads not yet discarded</td><td>maxPendingReads, at least 1,024</td><td>reads are refused</td></tr>
 *   <tr><td>incoming messages</td><td>maxInboxBytes</td><td>dropped; Raft retransmits</td></tr>
 *   <tr><td>unsynced entries</td><td>2 x logCacheBytes</td><td>proposals wait before the log; a follower takes no entries</td></tr>
 *   <tr><td>a leader's uncommitted entries</td><td>maxPendingBytes</td><td>proposals are refused</td></tr>
 *   <tr><td>committed, unapplied entries</td><td>maxPendingBytes</td><td>loaded from storage later</td></tr>
 *   <tr><td>snapshots being taken, received or exported</td><td>one of each</td><td>refused or retransmitted</td></tr>
 *   <tr><td>received snapshot chunks that wait for the disk</td><td>16</td><td>dropped; the leader retransmits</td></tr>
 *   <tr><td>checkpoint hashes</td><td>8</td><td>the oldest is dropped</td></tr>
 *   <tr><td>membership changes</td><td>8 each that wait for earlier commands, for their turn and for a learner</td>
 *       <td>refused; a repeated change replaces its oldest attempt</td></tr>
 *   <tr><td>leadership transfers</td><td>one, plus one cycle's arrivals</td><td>refused</td></tr>
 *   <tr><td>feature requests, such as activations</td><td>64</td><td>refused</td></tr>
 *   <tr><td>join probes and their answers; requests to join</td><td>256; 64</td><td>dropped; the sender repeats</td></tr>
 *   <tr><td>results from other agents</td><td>one per request</td><td>never full</td></tr>
 * </table>
 *
 * <p>The bounds in bytes count {@linkplain io.balsa.raft.internal.runtime.agent.Oversize oversized} commands apart from the others. On a host,
 * all groups share those bounds, and one group may use a quarter. "Where a command waits" on the architecture page gives the order
 * and the deadline of each queue of commands, including those of sessions and remote clients.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.node;
