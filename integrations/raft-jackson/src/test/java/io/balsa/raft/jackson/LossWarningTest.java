package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.jackson.UserTypes.Name;
import io.balsa.raft.runtime.state.ValueFormat;
import io.balsa.raft.typed.Codec;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A command that encodes a value with a loss must go on, and must not hide the loss. */
final class LossWarningTest {

    record Event(Timestamp at) {}

    record Visits(Map<Name, Integer> byName) {}

    record Tags(Collection<String> names) {}

    private static final Event EXACT = new Event(Timestamp.from(Instant.ofEpochSecond(1)));
    private static final Event LOSSY = new Event(Timestamp.from(Instant.ofEpochSecond(1, 1)));

    @AutoClose
    private final CapturedLog log = CapturedLog.ofWarnings();

    @Test
    void aStoredValueKeepsItsBytesAndIsReportedOnce() {
        Codec<Event> codec = JacksonCodec.of(Event.class);

        String stored = encodeInCommands(codec, LOSSY, 2);

        assertThat(stored).isEqualTo(encodeInCommands(codec, EXACT, 1));
        assertThat(log.containing("loses data")).singleElement().asString().contains("Event", "in at", "Timestamp");
    }

    @Test
    void aResultIsReported() {
        encodeInCommands(resultsOf(Event.class), LOSSY, 1);

        assertThat(log.containing("loses data")).hasSize(1);
    }

    @Test
    void aLossThatBeginsLateIsReported() {
        Codec<Event> codec = JacksonCodec.of(Event.class);
        encodeInCommands(codec, EXACT, 20_000);
        assertThat(log.containing("")).isEmpty();

        encodeInCommands(codec, LOSSY, 1_100);

        assertThat(log.containing("loses data")).hasSize(1);
    }

    @Test
    void aSingleNullInAKeyIsReported() {
        Codec<Visits> codec = JacksonCodec.of(Visits.class);
        encodeInCommands(codec, new Visits(Map.of(new Name("null"), 1)), 20_000);
        assertThat(log.containing("")).isEmpty();

        encodeInCommands(codec, new Visits(Map.of(new Name(null), 1)), 1);

        assertThat(log.containing("loses data")).singleElement().asString().contains("Name of null");
    }

    @Test
    void sortingAResultIsNoLoss() {
        encodeInCommands(resultsOf(Tags.class), new Tags(new LinkedHashSet<>(List.of("b", "a"))), 1);

        assertThat(log.containing("")).isEmpty();
    }

    private static <T> Codec<T> resultsOf(Class<T> type) {
        return JacksonCodec.protocol(Long.class, type, Long.class, Long.class).results();
    }

    private static <T> String encodeInCommands(Codec<T> codec, T value, int times) {
        byte[] bytes = {};
        for (int command = 0; command < times; command++) {
            bytes = Scopes.within(4, ValueFormat.STABLE, () -> codec.encode(value));
        }
        return new String(bytes, UTF_8);
    }
}
