/**
 * Checks the invariants of a running cluster, with a global view that no server has. Not exported.
 *
 * <p>{@code SafetyOracle} receives every event and passes it to the rule classes. Codes such as S1 and D3 name the
 * invariants of {@code docs/internals/invariants.md}. The package uses these terms:
 *
 * <ul>
 *   <li>An <i>incarnation</i> is one process of a server, from a start to the next crash or stop.
 *   <li>A <i>store</i> is a server's durable data. It has an id, and a wiped server gets a new one.
 *   <li>An <i>electorate</i> is a membership's voters, each with the store that holds its votes and entries.
 *   <li>A <i>Ready</i> is one batch of a core's output: writes, messages and notices.
 *   <li>A <i>run</i> is a sequence of consecutive entries of one term and kind.
 *   <li>A <i>forced membership</i> is the entry that a restore from a backup writes offline, without a quorum.
 *   <li>A store's <i>promised end</i> is the furthest position that its log has reached, counting entries that
 *       corruption destroyed. The store is <i>under repair</i> until its log is that up-to-date again.
 * </ul>
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.testkit.oracle;
