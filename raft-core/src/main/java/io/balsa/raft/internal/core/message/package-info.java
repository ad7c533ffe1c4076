/**
 * The messages between servers, one record for each kind, and their codec. Internal.
 *
 * <table>
 *   <caption>The main messages</caption>
 *   <tr><th>message</th><th>from</th><th>to</th><th>specified in</th></tr>
 *   <tr><td>PreVote, PreVoteReply</td><td>pre-candidate</td><td>voters</td><td>dissertation section 9.6</td></tr>
 *   <tr><td>RequestVote, RequestVoteReply</td><td>candidate</td><td>voters</td><td>section 3.4</td></tr>
 *   <tr><td>AppendEntries, …Accepted, …Rejected</td><td>leader</td><td>followers</td><td>section 3.5</td></tr>
 *   <tr><td>Heartbeat, HeartbeatReply</td><td>leader</td><td>followers</td><td>section 3.4, 6.4</td></tr>
 *   <tr><td>ReadRequest, ReadReply</td><td>follower</td><td>leader</td><td>section 6.4</td></tr>
 *   <tr><td>RepairRequest, RepairReply</td><td>follower</td><td>leader</td><td>ADR 30</td></tr>
 *   <tr><td>ForwardedProposal, ForwardedResult, ForwardedFailure</td><td>follower</td><td>leader</td>
 *       <td>Balsa's extension</td></tr>
 * </table>
 *
 * <p>{@code docs/internals/peer-messages.md} lists all messages with their bytes.
 *
 * <p>Unlike in figure 3.1, a heartbeat is a separate message and not an empty AppendEntries. The reply to a heartbeat
 * depends on no persistent state. Reads wait only for that reply, so they never wait for a disk.
 *
 * <p>The messages that wait for the disk implement {@link io.balsa.raft.internal.core.message.AfterSync}. A <em>store id</em> is a
 * random number that identifies a server's storage, and changes when its disk is wiped. A <em>run</em> is a batch of
 * consecutive entries of one term and kind.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.core.message;
