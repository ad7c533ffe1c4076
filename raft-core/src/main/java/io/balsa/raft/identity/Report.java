package io.balsa.raft.identity;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.LogPosition;

/** What a sender adds to one message, beside the {@link PeerFacts} that hold for all its messages. */
public sealed interface Report {

    Report NONE = new None();

    /** Most messages report nothing. */
    record None() implements Report {}

    /** With a granted vote: where the voter's log ended when it was asked. */
    record Vote(LogPosition last) implements Report {}

    /** With the reply to a probe: the sender's log, which ends here, names no other store for the seat of the node that asked. */
    record SeatConfirmation(LogPosition last) implements Report {}

    /** With the vote request of an operator's bootstrap: the operator has given up this history, so voters must forget it. */
    record GivenUp(long historyId) implements Report {}

    /** With the reply to a probe: the sender is an empty initial member. Two reports are equal if the members' lists are. */
    record EmptyMember(long membersHash) implements Report {

        /**
         * Hashes everything that a bootstrap takes from one node's list of initial members: their ids, roles, addresses
         * and priorities.
         */
        public static EmptyMember of(Membership initial) {
            long hash = 0;
            for (Member member : initial.members().values()) {
                long id = member.id().value();
                hash = mix(mix(hash, initial.isVoter(member.id()) ? id : -id), member.priority());
                hash = mix(hash, member.address().length());
                for (int i = 0; i < member.address().length(); i++) {
                    hash = mix(hash, member.address().charAt(i));
                }
            }
            return new EmptyMember(hash);
        }

        private static long mix(long hash, long value) {
            return (hash + value) * 0x9E3779B97F4A7C15L;
        }
    }
}
