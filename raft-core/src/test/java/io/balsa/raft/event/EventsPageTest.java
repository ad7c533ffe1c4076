package io.balsa.raft.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Creates one event of each kind, and checks that the page lists its name, level and fields. */
@DisplayName("EventsPageTest: The page about events")
class EventsPageTest {

    private static final Path PAGE = Path.of("..", "docs", "reference", "metrics.md");

    private static final Map<Class<?>, Object> VALUES = Map.ofEntries(
            Map.entry(Origin.class, Origin.now(NodeId.of(1))),
            Map.entry(NodeId.class, NodeId.of(2)),
            Map.entry(Member.class, Member.of(2, "local:2")),
            Map.entry(RaftRole.class, RaftRole.FOLLOWER),
            Map.entry(Duration.class, Duration.ofMillis(1)),
            Map.entry(Optional.class, Optional.empty()),
            Map.entry(Map.class, Map.of()),
            Map.entry(String.class, "text"),
            Map.entry(long.class, 3L),
            Map.entry(int.class, 3));

    /** All that the hierarchy has, however deep. */
    private static List<RaftEvent> oneOfEach(Class<?> type) throws ReflectiveOperationException {
        List<RaftEvent> events = new ArrayList<>();
        if (type.isRecord()) {
            RecordComponent[] components = type.getRecordComponents();
            Class<?>[] types =
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
            Object[] values = Arrays.stream(types).map(VALUES::get).toArray();
            var constructor = type.getDeclaredConstructor(types);
            constructor.setAccessible(true);
            events.add((RaftEvent) constructor.newInstance(values));
        } else if (type.isSealed()) {
            for (Class<?> below : type.getPermittedSubclasses()) {
                events.addAll(oneOfEach(below));
            }
        }
        return events;
    }

    /** The first three cells of a row. */
    private static String rowOf(RaftEvent event) {
        Set<String> optional = Set.of("error");
        String fields = event.fields().keySet().stream()
                .filter(name -> !optional.contains(name) || event.type() == EventType.ERROR)
                .collect(Collectors.joining("`, `", "`", "`"));
        return "| `" + event.name() + "` | " + event.level() + " | " + (fields.equals("``") ? "" : fields) + " |";
    }

    @Test
    @DisplayName("has a row for each event type, with its level and fields")
    void isComplete() throws IOException, ReflectiveOperationException {
        List<String> lines = Files.readAllLines(PAGE);
        Set<EventType> seen = EnumSet.of(EventType.CUSTOM);

        for (RaftEvent event : oneOfEach(RaftEvent.class)) {
            seen.add(event.type());
            assertThat(lines).as("the row of %s", event.name()).anyMatch(line -> line.startsWith(rowOf(event)));
        }

        assertThat(seen).containsExactlyInAnyOrder(EventType.values());
        long rows = lines.stream()
                .filter(line -> line.matches("\\| `[a-z_]+` \\| (DEBUG|INFO|WARN|ERROR) \\|.*"))
                .count();
        assertThat(rows).isEqualTo(EventType.values().length);
    }
}
