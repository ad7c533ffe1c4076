/**
 * Client sessions, which make a retried command take effect only once (dissertation section 6.3). Internal.
 *
 * <p>A client opens a session with a log entry, whose index yields the session's id, and numbers its commands. Every
 * server keeps a {@link io.balsa.raft.internal.shared.session.SessionTable}, which is part of the replicated state: it remembers the
 * result of every command that its client has not yet acknowledged, and returns it for a retry. A client that does not
 * know a command's outcome can therefore resend it to any server with the same sequence number.
 *
 * <table>
 *   <caption>The encoded types</caption>
 *   <tr><td>{@link io.balsa.raft.internal.shared.session.SessionRequest}</td><td>payload of an entry of kind SESSION</td></tr>
 *   <tr><td>{@link io.balsa.raft.internal.shared.session.SessionAnswer}</td><td>result of applying that entry</td></tr>
 * </table>
 *
 * <p>All state here is a function of the log, and uses no clock or randomness. A client needs only
 * {@link io.balsa.raft.internal.shared.session.SessionRequest} and {@link io.balsa.raft.internal.shared.session.SessionAnswer}.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.shared.session;
