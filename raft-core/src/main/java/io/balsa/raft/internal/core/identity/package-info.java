/**
 * The rules that keep a lost disk from overwriting the last intact copy. {@code docs/internals/lost-disks.md} gives the terms and the argument.
 *
 * <ul>
 *   <li>{@code StoreOrigin} and {@code Evidence}: was this store unmarked, created empty, or told of a history?
 *   <li>{@code VoterIdentities}, with {@code SeatProbes}: may this store campaign, and does this vote count?
 *   <li>{@code FirstElection}, with {@code OperatorBootstrap} and {@code BootstrapSurvey}: may an empty node start a history?
 *   <li>{@code HistoryRules}: is this peer trusted, behind or foreign?
 *   <li>{@code UnnamedStores}: what differs for an older store or first entry?
 * </ul>
 *
 * <p>The core asks {@code VoterIdentities}, and the runtime asks {@code IdentityRules} about each message. The rules read {@code ServerFacts},
 * {@code HistoryFacts} and {@code PeerFacts}, and are given the time. Like the core, they have no thread, clock, transport or logger. Codes such
 * as H4 name the invariants in {@code docs/internals/invariants.md}.
 */
@org.jspecify.annotations.NullMarked
package io.balsa.raft.internal.core.identity;
