package io.balsa.raft.event;

import io.balsa.raft.cluster.NodeId;
import java.time.Instant;
import java.util.Map;

/**
 * An immutable event at a node. {@code docs/reference/metrics.md} lists the types and their fields. Applications add their
 * own with {@link CustomEvent}.
 */
public sealed interface RaftEvent
        permits NodeEvent,
                RoleEvent,
                ElectionEvent,
                LogEvent,
                EntryEvent,
                MessageEvent,
                SnapshotEvent,
                MemberEvent,
                ProblemEvent,
                CustomEvent {

    /** Where and when the event occurred. */
    Origin origin();

    /** What kind of event it is. */
    EventType type();

    /**
     * The type-specific fields by their names in logs, in a fixed order. Values are {@code String}, {@code Long},
     * {@code Double}, {@code Boolean} or maps of those. Durations are fractional milliseconds.
     */
    Map<String, Object> fields();

    /** The name in logs; the application chooses that of a {@link CustomEvent}. */
    default String name() {
        return type().label();
    }

    /** The event's severity. */
    default EventLevel level() {
        return type().level();
    }

    /** When it happened. */
    default Instant timestamp() {
        return origin().timestamp();
    }

    /** The emitting node. */
    default NodeId nodeId() {
        return origin().node();
    }
}
