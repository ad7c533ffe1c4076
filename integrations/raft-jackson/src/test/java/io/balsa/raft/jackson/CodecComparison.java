package io.balsa.raft.jackson;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Levels;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.call.ValueFormat;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.util.ClassUtil;

/** Holds the codecs to reference codecs on random inputs: bytes, values with their classes and order, and exceptions with their messages. */
final class CodecComparison {

    private static final List<Class<?>> OTHER_ROOTS = List.of(
            String.class,
            Long.class,
            long.class,
            Integer.class,
            Boolean.class,
            Double.class,
            BigDecimal.class,
            byte[].class,
            ShortcutTypes.Colour.class,
            ShortcutTypes.Optionals.class,
            ShortcutTypes.Id.class,
            ShortcutTypes.Empty.class);

    private final RandomInputs inputs;
    private final Function<Class<?>, List<Codec<Object>>> referencesOf;
    private final Map<Class<?>, List<Codec<Object>>> codecs = new HashMap<>();
    private final Map<Class<?>, List<Codec<Object>>> references = new HashMap<>();
    private long accepted;
    private long refused;

    /** @param referencesOf gives the counterparts of {@link #codecsOf} */
    CodecComparison(long seed, Function<Class<?>, List<Codec<Object>>> referencesOf) {
        inputs = new RandomInputs(seed);
        this.referencesOf = referencesOf;
    }

    @SuppressWarnings("unchecked") // they also get values of the wrong class
    static List<Codec<Object>> codecsOf(Class<?> declared) {
        Class<Object> type = (Class<Object>) declared;
        Protocol<Object, Object, Object, Object> protocol = JacksonCodec.protocol(type, type, type, type);
        return List.of(
                protocol.commands(),
                protocol.queries(),
                protocol.results(),
                protocol.queryResults(),
                JacksonCodec.of(type),
                JacksonCodec.canonical(type));
    }

    /** Compares at least this many values and texts, in every scope. */
    void run(int count) {
        for (int done = 0; done < count; ) {
            int level = inputs.any(
                    Scopes.OUTSIDE, Scopes.OUTSIDE, Scopes.SNAPSHOT, Scopes.SNAPSHOT_WRITER, 1, Levels.LATEST_LIBRARY);
            done += Scopes.within(level, inputs.any(ValueFormat.ORIGINAL, ValueFormat.STABLE), this::compareOneValue);
        }
    }

    long accepted() {
        return accepted;
    }

    long refused() {
        return refused;
    }

    /** Returns the number of inputs. */
    private int compareOneValue() {
        Class<?> type = inputs.any(0, 1, 2, 3, 4) == 0 ? inputs.oneOf(OTHER_ROOTS) : ShortcutTypes.Any.class;
        List<Codec<Object>> all = codecs.computeIfAbsent(type, CodecComparison::codecsOf);
        Codec<Object> codec = inputs.oneOf(all);
        Codec<Object> reference = references.computeIfAbsent(type, referencesOf).get(all.indexOf(codec));
        Object value = inputs.valueOf(RandomInputs.TYPES.constructType(type));
        if (!(compare(value, codec, reference, each -> encode(each, value)) instanceof byte[] json)) {
            return 1;
        }
        List<byte[]> texts =
                List.of(json, inputs.mutate(json), inputs.mutate(json), inputs.mutate(inputs.mutate(json)));
        for (byte[] text : texts) {
            compare(text, codec, reference, each -> each.decode(text));
            compare(text, codec, reference, each -> each.validate(text));
        }
        return 1 + texts.size();
    }

    @SuppressWarnings("NullAway") // results may be null
    private static byte[] encode(Codec<Object> codec, @Nullable Object value) {
        return codec.encode(value);
    }

    private Object compare(
            @Nullable Object input,
            Codec<Object> codec,
            Codec<Object> reference,
            Function<Codec<Object>, Object> call) {
        Object expected = outcome(reference, call);
        assertThat(describe(outcome(codec, call))).as(() -> describe(input)).isEqualTo(describe(expected));
        if (expected instanceof RuntimeException) {
            refused++;
        } else {
            accepted++;
        }
        return expected;
    }

    private static Object outcome(Codec<Object> codec, Function<Codec<Object>, Object> call) {
        Call scope = Call.NONE.enter();
        scope.enter(); // a snapshot's checks depend on what it has written
        try {
            return call.apply(codec);
        } catch (RuntimeException e) {
            return e;
        }
    }

    private static String describe(@Nullable Object value) {
        if (value == null) {
            return "null";
        }
        StringJoiner parts = new StringJoiner(",", value.getClass().getName() + "(", ")");
        switch (value) {
            case Record _ ->
                Arrays.stream(value.getClass().getDeclaredFields())
                        .forEach(field -> parts.add(describe(read(field, value))));
            case Collection<?> elements -> elements.forEach(element -> parts.add(describe(element)));
            case Map<?, ?> map -> map.forEach((key, element) -> parts.add(describe(key) + "=" + describe(element)));
            case Optional<?> optional -> parts.add(describe(optional.orElse(null)));
            case Date date -> parts.add(date.toInstant().toString());
            case RuntimeException failure -> {
                // Compiled code throws the JVM's own exceptions without their messages.
                Throwable cause = ClassUtil.getRootCause(failure);
                boolean isOfJvm = cause instanceof NullPointerException || cause instanceof ClassCastException;
                parts.add(cause.getClass().getName()).add(isOfJvm ? "" : String.valueOf(failure.getMessage()));
            }
            default -> parts.add(value instanceof byte[] bytes ? new String(bytes, ISO_8859_1) : value.toString());
        }
        return parts.toString();
    }

    private static @Nullable Object read(Field field, Object owner) {
        try {
            field.setAccessible(true);
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
