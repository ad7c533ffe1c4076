package io.balsa.raft.testkit.tla;

import static java.util.stream.Collectors.joining;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.LogPosition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Writes values as the TLA+ expressions that {@code verification/spec/Balsa.tla} uses for them. */
final class Tla {

    private static final long UNKNOWN_INDEX = 1_000_000_000;

    private Tla() {}

    static String of(Object value) {
        if (value instanceof List<?> tuple) {
            return tuple.stream().map(Tla::of).collect(joining(", ", "<<", ">>"));
        } else if (value instanceof Set<?> set) {
            return set.stream().map(Tla::of).sorted().collect(joining(", ", "{", "}"));
        } else if (value instanceof Map<?, ?> fields) {
            return fields.entrySet().stream()
                    .map(field -> field.getKey() + " |-> " + of(field.getValue()))
                    .sorted()
                    .collect(joining(", ", "[", "]"));
        } else if (value instanceof LogPosition position) {
            return of(List.of(position.term(), Math.min(position.index(), UNKNOWN_INDEX)));
        } else if (value instanceof Optional<?> optional) {
            return optional.map(Tla::of).orElse("0");
        } else if (value instanceof NodeId id) {
            return of(id.value());
        } else if (value instanceof Boolean flag) {
            return flag ? "TRUE" : "FALSE";
        }
        return value instanceof String text ? '"' + text + '"' : ((Number) value).toString();
    }
}
