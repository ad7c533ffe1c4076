package io.balsa.raft.internal.core.identity;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.text.Endpoint;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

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

    /**
     * With the reply to a probe: the sender is an empty initial member.
     *
     * @param membersHash covers the sender's whole list, with the addresses as written
     * @param fieldHashes one for each {@link Field}; empty if the addresses are opaque
     */
    record EmptyMember(long membersHash, List<Long> fieldHashes) implements Report {

        /** The parts of a list of members, in the order of their hashes. */
        public enum Field {
            IDS_OR_ROLES,
            ADDRESSES,
            PRIORITIES
        }

        public static final int FIELDS = Field.values().length;

        /**
         * Hashes everything that a bootstrap takes from one node's list of initial members: their ids, roles, addresses
         * and priorities.
         */
        public static EmptyMember of(Membership initial) {
            long hash = 0;
            long roles = 0;
            long addresses = 0;
            long priorities = 0;
            for (Member member : initial.members().values()) {
                long id = member.id().value();
                long role = initial.isVoter(member.id()) ? id : -id;
                hash = mix(mix(mix(hash, role), member.priority()), member.address());
                roles = mix(roles, role);
                addresses = mix(addresses, Endpoint.canonical(member.address()));
                priorities = mix(priorities, member.priority());
            }
            return new EmptyMember(hash, List.of(roles, addresses, priorities));
        }

        /** The report of a node whose addresses are opaque, so that only their text counts. */
        public EmptyMember asWritten() {
            return new EmptyMember(membersHash, List.of());
        }

        /** Whether the lists are the same. Without the hashes of the fields, they must also be spelled alike. */
        public boolean agreesWith(EmptyMember other) {
            return membersHash == other.membersHash
                    || (!fieldHashes.isEmpty() && fieldHashes.equals(other.fieldHashes));
        }

        /** The first field that is known to differ. */
        public Optional<Field> differenceFrom(EmptyMember other) {
            return IntStream.range(0, Math.min(fieldHashes.size(), other.fieldHashes.size()))
                    .filter(field -> !fieldHashes.get(field).equals(other.fieldHashes.get(field)))
                    .mapToObj(field -> Field.values()[field])
                    .findFirst();
        }

        private static long mix(long hash, String text) {
            long mixed = mix(hash, text.length());
            for (int i = 0; i < text.length(); i++) {
                mixed = mix(mixed, text.charAt(i));
            }
            return mixed;
        }

        private static long mix(long hash, long value) {
            return (hash + value) * 0x9E3779B97F4A7C15L;
        }
    }
}
