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
        return switch (value) {
            case List<?> tuple -> tuple.stream().map(Tla::of).collect(joining(", ", "<<", ">>"));
            case Set<?> set -> set.stream().map(Tla::of).sorted().collect(joining(", ", "{", "}"));
            case Map<?, ?> fields ->
                fields.entrySet().stream()
                        .map(field -> field.getKey() + " |-> " + of(field.getValue()))
                        .sorted()
                        .collect(joining(", ", "[", "]"));
            case LogPosition position -> of(List.of(position.term(), Math.min(position.index(), UNKNOWN_INDEX)));
            case Optional<?> optional -> optional.map(Tla::of).orElse("0");
            case NodeId id -> of(id.value());
            case Boolean flag -> flag ? "TRUE" : "FALSE";
            case String text -> '"' + text + '"';
            default -> ((Number) value).toString();
        };
    }
}
