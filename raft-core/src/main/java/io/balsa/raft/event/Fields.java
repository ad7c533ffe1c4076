package io.balsa.raft.event;

import io.balsa.raft.cluster.NodeId;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Collects the fields of an event, in their order. For one thread. */
final class Fields {

    private static final double NANOS_PER_MILLI = 1e6;

    private final Map<String, Object> values = new LinkedHashMap<>();

    Fields with(String name, long value) {
        values.put(name, value);
        return this;
    }

    Fields with(String name, String value) {
        values.put(name, value);
        return this;
    }

    Fields with(String name, boolean value) {
        values.put(name, value);
        return this;
    }

    Fields with(String name, Duration value) {
        values.put(name, value.toNanos() / NANOS_PER_MILLI);
        return this;
    }

    Fields with(String name, NodeId value) {
        return with(name, value.value());
    }

    /** An absent node is logged as 0. */
    Fields withLeader(String name, Optional<NodeId> leader) {
        return with(name, leader.map(NodeId::value).orElse(0L));
    }

    /** Left out if there is none. */
    Fields with(String name, Optional<String> value) {
        value.ifPresent(text -> with(name, text));
        return this;
    }

    Fields with(String name, Map<String, ?> value) {
        values.put(name, Collections.unmodifiableMap(new LinkedHashMap<>(value)));
        return this;
    }

    Map<String, Object> toMap() {
        return Collections.unmodifiableMap(values);
    }
}
