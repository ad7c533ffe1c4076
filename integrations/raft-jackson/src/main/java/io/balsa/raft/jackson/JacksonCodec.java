package io.balsa.raft.jackson;

import io.balsa.raft.jackson.RoundTrip.Likeness;
import io.balsa.raft.runtime.state.ApplyScope;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.lang.reflect.Type;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/**
 * A JSON codec for records, sealed types and whatever else Jackson maps. Thread-safe.
 *
 * <p>A sealed type needs no annotations: its values carry their simple class name, as in
 * <code>{"&#64;type":"Deposit","amount":5}</code>, and only permitted subclasses are decoded. Class and component names
 * are stored in the log, so keep the old ones with {@code @JsonTypeName} and {@code @JsonProperty} when you rename.
 *
 * <p>Records are mapped by their components and other classes by their fields. Both directions throw
 * {@link IllegalArgumentException} on failure. In a named module, open the types' package to {@code tools.jackson.databind}.
 *
 * <p>The codecs of commands, queries and state decode what they encode, and refuse a value that would come back changed. The
 * check is skipped while a command is applied, where an exception would stop every node.
 *
 * <p>While a command is applied below library level 3, every codec writes what earlier releases wrote. Those bytes depend on
 * the JDK for some floating-point numbers, include empty optional components, and do not preserve records as map keys.
 *
 * @param <T> the type of the values
 */
public final class JacksonCodec<T> implements Codec<T> {

    private static final Logger LOG = LoggerFactory.getLogger(JacksonCodec.class);

    /** The library level from which commands see the bytes of {@link Mappers#current}. */
    private static final int CURRENT_LEVEL = 3;

    private static final Pattern ESCAPED_BACKSLASH_OR_SURROGATE =
            Pattern.compile("\\\\(?:\\\\|u(D[89A-F][0-9A-F]{2}))");

    private final String typeName;
    private final ObjectMapper mapper;
    private final ObjectReader reader;
    private final ObjectWriter writer;
    private final ObjectWriter originalWriter;
    private final ObjectWriter snapshotWriter;
    private final @Nullable Likeness required;
    private final AtomicBoolean warned = new AtomicBoolean();

    private JacksonCodec(Mappers mappers, Type type, @Nullable Likeness required) {
        mapper = mappers.current();
        JavaType resolved = mapper.constructType(type);
        typeName = resolved.getRawClass().getSimpleName();
        reader = mapper.readerFor(resolved);
        writer = mapper.writerFor(resolved);
        originalWriter = mappers.original().writerFor(resolved);
        snapshotWriter = mappers.snapshots().writerFor(resolved);
        this.required = required;
    }

    /**
     * The codecs of a service.
     *
     * <p>Commands and queries are strict: an unknown, missing or null record component is an error. Declare an optional
     * component, or one added in a later release, as {@link Optional}. An empty one is not written, so leave it empty until
     * every node knows it.
     *
     * <p>Results may be null, and clients ignore their unknown properties. Maps and sets in a command's result are written
     * in sorted order, because nodes compare those bytes.
     */
    public static <C, R, Q, A> Protocol<C, R, Q, A> protocol(
            Class<C> commands, Class<R> results, Class<Q> queries, Class<A> queryResults) {
        return new Protocol<>(
                new JacksonCodec<>(Mappers.REQUESTS, commands, Likeness.MESSAGE),
                new JacksonCodec<>(Mappers.RESULTS, results, null),
                new JacksonCodec<>(Mappers.REQUESTS, queries, Likeness.MESSAGE),
                new JacksonCodec<>(Mappers.QUERY_RESULTS, queryResults, null));
    }

    /**
     * A codec for trusted values, such as the state. It allows nulls, keeps the order of maps and has no size limits. It leaves out
     * empty optional components only inside {@code StateMachine.snapshot}, so that stored keys keep their bytes.
     */
    public static <T> Codec<T> of(Class<T> type) {
        return new JacksonCodec<>(Mappers.VALUES, type, Likeness.STATE);
    }

    /** Like {@link #of(Class)}, for a generic type. */
    public static <T> Codec<T> of(TypeReference<T> type) {
        return new JacksonCodec<>(Mappers.VALUES, type.getType(), Likeness.STATE);
    }

    /**
     * A codec on this JSON mapper. With one from {@link #mapperBuilder}, it behaves like {@link #of(Class)}. Any other mapper is
     * used as it is, and its values are not checked.
     */
    public static <T> Codec<T> of(ObjectMapper mapper, Class<T> type) {
        return on(mapper, type);
    }

    /** Like {@link #of(ObjectMapper, Class)}, for a generic type. */
    public static <T> Codec<T> of(ObjectMapper mapper, TypeReference<T> type) {
        return on(mapper, type.getType());
    }

    private static <T> Codec<T> on(ObjectMapper mapper, Type type) {
        return Mappers.isOurs(mapper)
                ? new JacksonCodec<>(Mappers.forValues(mapper), type, Likeness.STATE)
                : new JacksonCodec<>(new Mappers(mapper, mapper), type, null);
    }

    /** The settings of {@link #of(Class)}, to which you can add modules. */
    public static JsonMapper.Builder mapperBuilder() {
        return Mappers.builder();
    }

    @Override
    public byte[] encode(T value) {
        int level = ApplyScope.libraryLevel();
        if (level > ApplyScope.OUTSIDE) {
            return write(level < CURRENT_LEVEL ? originalWriter : writer, value);
        }
        byte[] bytes = write(level == ApplyScope.SNAPSHOT ? snapshotWriter : writer, value);
        if (required == null || value == null) {
            return bytes;
        }
        T copy;
        try {
            copy = read(bytes);
        } catch (JacksonException e) {
            if (required == Likeness.MESSAGE) {
                return bytes; // the node refuses it, and callers expect that failure from the future
            }
            throw new IllegalArgumentException(
                    "cannot encode " + typeName + ": it could not be decoded again: " + e.getOriginalMessage(), e);
        }
        requireAlike(value, copy, required, "cannot encode ", this::warnOnce);
        return bytes;
    }

    @Override
    public T decode(byte[] bytes) {
        try {
            return read(bytes);
        } catch (JacksonException e) {
            throw new IllegalArgumentException("cannot decode " + typeName + ": " + e.getOriginalMessage(), e);
        }
    }

    /**
     * Also refuses a command that a snapshot might not give back: one with {@code 1e999} in an untyped document, for example, or
     * with records nested more than 128 levels deep.
     */
    @Override
    public T validate(byte[] bytes) {
        T command = decode(bytes);
        if (required != null && command != null) {
            requireAlike(command, decode(write(writer, command)), Likeness.STORABLE, "cannot store ", warning -> {});
        }
        return command;
    }

    private void requireAlike(T value, T copy, Likeness likeness, String failure, Consumer<String> warnings) {
        Optional<String> difference;
        try {
            difference = RoundTrip.difference(mapper, value, copy, likeness, warnings);
        } catch (JacksonException e) {
            throw new IllegalArgumentException(failure + typeName + ": " + e.getOriginalMessage(), e);
        }
        if (difference.isPresent()) {
            throw new IllegalArgumentException(failure + typeName + ": " + difference.get());
        }
    }

    private void warnOnce(String warning) {
        if (!warned.getAndSet(true)) {
            LOG.warn("A restored {} would differ from the original: {}", typeName, warning);
        }
    }

    private byte[] write(ObjectWriter chosen, T value) {
        try {
            return chosen.writeValueAsBytes(value);
        } catch (JacksonException e) {
            throw new IllegalArgumentException("cannot encode " + typeName + ": " + e.getOriginalMessage(), e);
        }
    }

    private T read(byte[] bytes) {
        try {
            return reader.readValue(unescapeSurrogates(Codec.utf8().decode(bytes)));
        } catch (StackOverflowError e) {
            throw new IllegalArgumentException("cannot decode " + typeName + ": its objects are nested too deeply", e);
        }
    }

    /** Jackson writes an unpaired surrogate in a map key as an escape, but reads it only unescaped. */
    private static String unescapeSurrogates(String json) {
        if (json.indexOf('\\') < 0) {
            return json;
        }
        return ESCAPED_BACKSLASH_OR_SURROGATE
                .matcher(json)
                .replaceAll(match ->
                        match.group(1) == null ? "$0" : Character.toString(Integer.parseInt(match.group(1), 16)));
    }
}
