package io.balsa.raft.examples.pages;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares each row of the page with the builder that takes the setting. */
@DisplayName("ConfigurationPageTest: docs/reference/configuration.md")
@Tag("long")
class ConfigurationPageTest {

    private static final Path PAGE = Path.of("..", "docs", "reference", "configuration.md");
    private static final Set<Class<?>> MEASURED = Set.of(Duration.class, int.class, long.class, double.class);

    /** A section of the page, and the builder that it describes. */
    @SuppressWarnings("ImmutableEnumChecker") // the builders' factories have no state
    enum Section {
        RAFT_CONFIG("RaftConfig", RaftConfig::builder) {
            @Override
            @Nullable
            Object defaultOf(String setting) throws ReflectiveOperationException {
                RaftConfig full = RaftConfig.builder().memoryBudget(336L << 20).build();
                return RaftConfig.class.getMethod(setting).invoke(full);
            }
        },
        SNAPSHOT_CONFIG("SnapshotConfig", SnapshotConfig::builder),
        FILE_STORAGE("FileStorage", () -> FileStorage.builder(new NioDisk(Path.of("data")))),
        HTTP_TRANSPORT("HttpTransport", HttpTransport::builder);

        private final String heading;
        private final Supplier<Object> builder;

        Section(String heading, Supplier<Object> builder) {
            this.heading = heading;
            this.builder = builder;
        }

        /** Returns the value of a new builder's field that is named like the setting, or null. */
        @Nullable
        Object defaultOf(String setting) throws ReflectiveOperationException {
            Object fresh = builder.get();
            for (Field field : fresh.getClass().getDeclaredFields()) {
                if (field.getName().equals(setting)) {
                    field.setAccessible(true);
                    return field.get(fresh);
                }
            }
            return null;
        }

        /** Returns the builder's setters. */
        List<Method> setters() {
            Class<?> type = builder.get().getClass();
            return Arrays.stream(type.getMethods())
                    .filter(method -> method.getReturnType() == type)
                    .toList();
        }

        /** Returns the message with which the builder refuses a value, or an empty string if it accepts the value. */
        String refusalOf(Method setter, Quantity value) throws ReflectiveOperationException {
            Object fresh = builder.get();
            try {
                setter.invoke(fresh, value.as(setter.getParameterTypes()[0]));
                if (this == RAFT_CONFIG || this == SNAPSHOT_CONFIG) {
                    fresh.getClass().getMethod("build").invoke(fresh);
                }
                return "";
            } catch (InvocationTargetException e) {
                return String.valueOf(e.getTargetException().getMessage());
            }
        }

        /** Returns the section's table: the cells of each row, by setting name. */
        Map<String, List<String>> rows() throws IOException {
            String page = Files.readString(PAGE);
            String begin = "## `" + heading + "`\n";
            assertThat(page).contains(begin);
            String section =
                    page.substring(page.indexOf(begin) + begin.length()).split("\n## ", 2)[0];
            return section.lines()
                    .filter(line -> line.startsWith("| `"))
                    .map(line -> List.of(line.split(" *\\| *", -1)))
                    .collect(Collectors.toMap(cells -> cells.get(1).replace("`", ""), cells -> cells));
        }
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource
    @DisplayName("has exactly one row for each setting")
    void isComplete(Section section) throws IOException {
        assertThat(section.rows().keySet())
                .containsExactlyInAnyOrderElementsOf(
                        section.setters().stream().map(Method::getName).collect(Collectors.toSet()));
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource
    @DisplayName("states each setting's default")
    void statesDefaults(Section section) throws IOException, ReflectiveOperationException {
        for (var row : section.rows().entrySet()) {
            String told = row.getValue().get(2);
            Object setting = section.defaultOf(row.getKey());
            List<Quantity> expected = quantitiesOf(setting).distinct().toList();

            assertThat(Quantity.in(told))
                    .as("%s: %s", row.getKey(), told)
                    .startsWith(expected.toArray(Quantity[]::new));
            if (setting instanceof Boolean || setting instanceof Enum) {
                assertThat(told.replace("`", "")).as(row.getKey()).isEqualTo(String.valueOf(setting));
            }
        }
    }

    /** Returns the numbers and durations in a default value, smallest first. */
    private static Stream<Quantity> quantitiesOf(@Nullable Object setting) throws ReflectiveOperationException {
        if (setting instanceof Number || setting instanceof Duration) {
            return Stream.of(Quantity.of(setting));
        }
        if (setting instanceof Map<?, ?> map) {
            return map.values().stream().map(Quantity::of).sorted(Comparator.comparingDouble(Quantity::value));
        }
        if (!(setting instanceof Record)) {
            return Stream.empty();
        }
        Stream.Builder<Quantity> parts = Stream.builder();
        for (RecordComponent component : setting.getClass().getRecordComponents()) {
            Method accessor = component.getAccessor();
            accessor.setAccessible(true);
            parts.add(Quantity.of(accessor.invoke(setting)));
        }
        return parts.build();
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource
    @DisplayName("states each setting's valid range")
    void statesRanges(Section section) throws IOException, ReflectiveOperationException {
        Map<String, List<String>> rows = section.rows();
        for (Method setter : section.setters()) {
            Class<?>[] types = setter.getParameterTypes();
            if (types.length == 1 && MEASURED.contains(types[0])) {
                String told = Objects.requireNonNull(rows.get(setter.getName())).get(3);
                String[] ends = (told + " ").split(" to |$", 2);
                double step = types[0] == double.class ? 0.01 : 1;
                assertThat(told).as(setter.getName()).isNotEmpty();
                for (Quantity least : Quantity.in(ends[0])) {
                    assertRangeEnd(section, setter, least, -step);
                }
                for (Quantity most : Quantity.in(ends[1])) {
                    assertRangeEnd(section, setter, most, step);
                }
            }
        }
    }

    /** Checks that the end of a range is accepted, and that the next value is refused with the setting's name. */
    private static void assertRangeEnd(Section section, Method setter, Quantity end, double step)
            throws ReflectiveOperationException {
        String name = setter.getName() + " ";
        Quantity beyond = new Quantity(end.value() + step);

        assertThat(section.refusalOf(setter, end)).doesNotContain(name);
        assertThat(section.refusalOf(setter, beyond)).as("%s%s", name, beyond).contains(name);
    }
}
