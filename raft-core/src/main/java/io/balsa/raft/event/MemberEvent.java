package io.balsa.raft.event;

import io.balsa.raft.cluster.Member;
import java.util.Map;

/** Membership changes in this node's log. A change takes effect when appended and is undone if truncated. */
public sealed interface MemberEvent extends RaftEvent {

    /** The affected member. */
    Member member();

    /**
     * A member was added.
     *
     * @param role {@code voter} or {@code learner}
     */
    record Added(Origin origin, Member member, String role) implements MemberEvent {
        @Override
        public EventType type() {
            return EventType.MEMBER_ADDED;
        }

        @Override
        public Map<String, Object> fields() {
            return new Fields()
                    .with("member_id", member.id())
                    .with("address", member.address())
                    .with("role", role)
                    .toMap();
        }
    }

    /**
     * A member was removed.
     *
     * @param reason a membership change, or the truncation of its entry
     */
    record Removed(Origin origin, Member member, String reason) implements MemberEvent {
        @Override
        public EventType type() {
            return EventType.MEMBER_REMOVED;
        }

        @Override
        public Map<String, Object> fields() {
            return new Fields()
                    .with("member_id", member.id())
                    .with("address", member.address())
                    .with("reason", reason)
                    .toMap();
        }
    }

    /**
     * This leader's membership policy has appended a change. A change of several members has an event for each.
     *
     * @param action {@code add}, {@code promote}, {@code demote} or {@code remove}
     * @param reason a description for operators
     */
    record Decided(Origin origin, Member member, String action, String reason) implements MemberEvent {
        @Override
        public EventType type() {
            return EventType.MEMBER_DECISION;
        }

        @Override
        public Map<String, Object> fields() {
            return new Fields()
                    .with("member_id", member.id())
                    .with("address", member.address())
                    .with("action", action)
                    .with("reason", reason)
                    .toMap();
        }
    }
}
