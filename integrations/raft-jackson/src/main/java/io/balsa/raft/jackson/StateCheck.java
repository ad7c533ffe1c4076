package io.balsa.raft.jackson;

import io.balsa.raft.jackson.RoundTrip.Likeness;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.exc.ValueInstantiationException;

/** Finds out whether a value of the state would come back changed, from all of a small value or a sample of a large one. Thread-safe. */
final class StateCheck {

    /** Decoding and comparing take about ten times as long as encoding, and a copy of the value. */
    static final int MAX_WHOLE_BYTES = 256 << 10;

    /** A sample may have the larger of {@link #MAX_WHOLE_BYTES} and this fraction of the value. */
    private static final int SAMPLE_DIVISOR = 64;

    private final Mappers mappers;
    private final JavaType type;
    private final Likeness likeness;
    private final Consumer<String> warnings;
    private final Lazy<ObjectMapper> sampling; // built late, because it delays startup

    /** @param whole leaves out what the checked bytes leave out */
    StateCheck(Mappers mappers, ObjectMapper whole, JavaType type, Likeness likeness, Consumer<String> warnings) {
        sampling = new Lazy<>(() -> Mappers.sampling(whole));
        this.mappers = mappers;
        this.type = type;
        this.likeness = likeness;
        this.warnings = warnings;
    }

    /**
     * Describes the first difference, if any.
     *
     * @param decoder throws {@link JacksonException}
     * @param losses receives instead the differences that earlier releases let into a snapshot
     */
    Optional<String> difference(Object value, byte[] bytes, Function<byte[], ?> decoder, Consumer<String> losses) {
        Sample sample = RoundTrip.withContext(mappers.current(), context -> Sample.of(value, context, bytes.length));
        sample.shared().ifPresent(losses);
        if (bytes.length > MAX_WHOLE_BYTES) {
            try {
                return write(value, sample, bytes.length)
                        .flatMap(json -> compare(value, decoder.apply(json), sample, losses));
            } catch (RuntimeException e) {
                if (e instanceof RoundTrip.Undecided
                        || (e instanceof ValueInstantiationException refusal
                                && sample.hasPartial(refusal.getType().getRawClass()))) {
                    // A constructor may need all elements.
                    compareWhole(value, bytes, decoder, losses).ifPresent(losses);
                    return Optional.empty();
                }
                // The sample may lack a part that another refers to, so the whole value decides.
            }
        }
        return compareWhole(value, bytes, decoder, losses);
    }

    private Optional<String> compareWhole(
            Object value, byte[] bytes, Function<byte[], ?> decoder, Consumer<String> losses) {
        try {
            return compare(value, decoder.apply(bytes), Sample.WHOLE, losses);
        } catch (JacksonException e) {
            return Optional.of("it could not be decoded again: " + KotlinTypes.explain(e));
        }
    }

    private Optional<String> compare(Object value, @Nullable Object copy, Sample sample, Consumer<String> losses) {
        return new RoundTrip.Comparison(mappers.current(), likeness, sample, warnings, losses).difference(value, copy);
    }

    /** Empty if the sample is large too, as that of one long string is. */
    private Optional<byte[]> write(Object value, Sample sample, int wholeBytes) {
        Limited out = new Limited(Math.max(MAX_WHOLE_BYTES, wholeBytes / SAMPLE_DIVISOR));
        try {
            sampling.get()
                    .writerFor(type)
                    .withAttribute(Sample.class, sample)
                    .withAttribute(KeyWriters.Style.class, KeyWriters.Style.ofSnapshot())
                    .writeValue(out, value);
            return Optional.of(out.bytes.toByteArray());
        } catch (JacksonException e) {
            if (out.left < 0) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static final class Limited extends OutputStream {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private long left;

        Limited(long maxBytes) {
            left = maxBytes;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] source, int offset, int length) throws IOException {
            left -= length;
            if (left < 0) {
                throw new IOException("the sample is too large");
            }
            bytes.write(source, offset, length);
        }
    }
}
