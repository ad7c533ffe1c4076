package io.balsa.raft.compatibility.names;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.event.EventFormat;
import io.balsa.raft.event.Origin;
import io.balsa.raft.event.RaftEvent;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The JSON fields of every event type. Events are built from sample values, because a short run emits only some. */
final class Events {

    private static final NodeId NODE = new NodeId(1);
    private static final Map<Class<?>, Object> SAMPLES = Map.of(
            Origin.class,
            new Origin(Instant.EPOCH, NODE, Optional.of("source")),
            NodeId.class,
            NODE,
            Member.class,
            Member.of(1, "address"),
            Duration.class,
            Duration.ofMillis(1),
            String.class,
            "text",
            Map.class,
            Map.of(),
            boolean.class,
            true,
            int.class,
            1,
            long.class,
            1L);

    private Events() {}

    /** Also writes the events to {@code log}, as input for the {@code events} command. */
    static NameList collect(Path log) throws IOException, ReflectiveOperationException {
        NameList list = new NameList();
        List<String> lines = new ArrayList<>();
        for (Class<?> type : records(RaftEvent.class).toList()) {
            RaftEvent event = (RaftEvent) instantiate(type);
            String json = EventFormat.json().format(event);
            list.add(event.name(), JsonFields.of(json));
            lines.add(json);
        }
        Files.write(log, lines);
        return list;
    }

    private static Stream<Class<?>> records(Class<?> type) {
        if (type.isSealed()) {
            return Stream.of(type.getPermittedSubclasses()).flatMap(Events::records);
        }
        return type.isRecord() ? Stream.of(type) : Stream.empty();
    }

    private static Object instantiate(Class<?> type) throws ReflectiveOperationException {
        RecordComponent[] components = type.getRecordComponents();
        return type.getConstructor(
                        Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new))
                .newInstance(Stream.of(components)
                        .map(component -> sample(component.getGenericType()))
                        .toArray());
    }

    private static Object sample(Type type) {
        if (type instanceof ParameterizedType generic) {
            return generic.getRawType().equals(Optional.class)
                    ? Optional.of(sample(generic.getActualTypeArguments()[0]))
                    : sample(generic.getRawType());
        }
        Class<?> plain = (Class<?>) type;
        return plain.isEnum()
                ? plain.getEnumConstants()[0]
                : Optional.ofNullable(SAMPLES.get(plain))
                        .orElseThrow(() -> new AssertionError("add a sample of " + type));
    }
}
