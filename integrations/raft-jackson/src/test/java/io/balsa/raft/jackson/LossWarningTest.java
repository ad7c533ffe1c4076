package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.jackson.UserTypes.Name;
import io.balsa.raft.typed.Codec;
import java.sql.Timestamp;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A command that encodes a value with a loss must go on, and must not hide the loss. */
final class LossWarningTest {

    record Event(Timestamp at) {}

    record Formatted(
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Date at) {}

    record Series(Map<Date, Integer> values) {}

    record Visits(Map<Name, Integer> byName) {}

    static final class Ticket {
        private static final AtomicInteger ISSUED = new AtomicInteger();
        final int number = ISSUED.incrementAndGet();
    }

    private static final Timestamp EXACT = new Timestamp(1001);
    private static final Timestamp PRECISE = Timestamp.from(EXACT.toInstant().plusNanos(1));

    @AutoClose
    private final CapturedLog log = CapturedLog.ofWarnings();

    static Stream<Arguments> pairs() {
        String time = "\"1970-01-01T00:00:01.001Z\"";
        return Stream.of(
                Arguments.of(new Event(EXACT), new Event(PRECISE), time),
                Arguments.of(new Formatted(EXACT), new Formatted(PRECISE), ":1001"),
                Arguments.of(new Series(Map.of(EXACT, 1)), new Series(Map.of(PRECISE, 1)), time),
                Arguments.of(
                        new Visits(Map.of(new Name("null"), 1)), new Visits(Map.of(new Name(null), 1)), "\"null\""));
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void aLossKeepsItsBytesAndIsReportedOnceByEachCodec(Object whole, Object lossy, String json) {
        List<Codec<Object>> codecs = codecsOfValuesAndResults();
        assertThat(codecs)
                .allSatisfy(codec -> assertThat(encodeInCommand(codec, whole)).contains(json));
        assertThat(log.containing("")).isEmpty();

        codecs.forEach(codec -> encodeInCommand(codec, lossy));

        assertThat(codecs)
                .allSatisfy(codec -> assertThat(encodeInCommand(codec, lossy)).contains(json));
        assertThat(log.containing("loses data")).hasSameSizeAs(codecs);
    }

    @Test
    void encodingInACommandCallsNoConstructor() {
        Ticket first = new Ticket();

        encodeInCommand(JacksonCodec.of(Ticket.class), first);

        assertThat(new Ticket().number).isEqualTo(first.number + 1);
    }

    private static List<Codec<Object>> codecsOfValuesAndResults() {
        return List.of(
                JacksonCodec.of(Object.class),
                JacksonCodec.protocol(Long.class, Object.class, Long.class, Long.class)
                        .results());
    }

    private static <T> String encodeInCommand(Codec<T> codec, T value) {
        return new String(Scopes.within(4, ValueFormat.STABLE, () -> codec.encode(value)), UTF_8);
    }
}
