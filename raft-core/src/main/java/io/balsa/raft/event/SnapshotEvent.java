package io.balsa.raft.event;

import java.time.Duration;
import java.util.Map;

/** Events for taking, receiving and restoring snapshots (chapter 5). */
public sealed interface SnapshotEvent extends RaftEvent {

    /** The snapshot's last included index. */
    long index();

    /** The snapshot's last included term. */
    long term();

    /** This node's state machine was captured and is about to be written. */
    record Creating(Origin origin, long index, long term) implements SnapshotEvent {
        @Override
        public EventType type() {
            return EventType.SNAPSHOT_CREATING;
        }

        @Override
        public Map<String, Object> fields() {
            return new Fields().with("index", index).with("term", term).toMap();
        }
    }

    /**
     * The snapshot is durable.
     *
     * @param duration since {@link Creating}
     */
    record Created(Origin origin, long index, long term, long sizeBytes, Duration duration) implements SnapshotEvent {
        @Override
        public EventType type() {
            return EventType.SNAPSHOT_CREATED;
        }

        @Override
        public Map<String, Object> fields() {
            return describe(this, sizeBytes).with("duration", duration).toMap();
        }
    }

    /** The leader began sending a snapshot, because it has compacted entries that this node needs. */
    record Started(Origin origin, long index, long term, long sizeBytes) implements SnapshotEvent {
        @Override
        public EventType type() {
            return EventType.SNAPSHOT_STARTED;
        }

        @Override
        public Map<String, Object> fields() {
            return describe(this, sizeBytes).toMap();
        }
    }

    /**
     * The received snapshot is complete and durable.
     *
     * @param duration since {@link Started}
     */
    record Completed(Origin origin, long index, long term, long sizeBytes, Duration duration) implements SnapshotEvent {
        @Override
        public EventType type() {
            return EventType.SNAPSHOT_COMPLETED;
        }

        @Override
        public Map<String, Object> fields() {
            return describe(this, sizeBytes).with("duration", duration).toMap();
        }
    }

    /** The state machine is about to be restored from a snapshot. */
    record Applying(Origin origin, long index, long term, long sizeBytes) implements SnapshotEvent {
        @Override
        public EventType type() {
            return EventType.SNAPSHOT_APPLYING;
        }

        @Override
        public Map<String, Object> fields() {
            return describe(this, sizeBytes).toMap();
        }
    }

    /**
     * The state machine was restored.
     *
     * @param duration since {@link Applying}
     */
    record Applied(Origin origin, long index, long term, long sizeBytes, Duration duration) implements SnapshotEvent {
        @Override
        public EventType type() {
            return EventType.SNAPSHOT_APPLIED;
        }

        @Override
        public Map<String, Object> fields() {
            return describe(this, sizeBytes).with("duration", duration).toMap();
        }
    }

    private static Fields describe(SnapshotEvent event, long sizeBytes) {
        return new Fields()
                .with("index", event.index())
                .with("term", event.term())
                .with("size", sizeBytes);
    }
}
