package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import java.lang.reflect.Type;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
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
 * @param <T> the type of the values
 */
public final class JacksonCodec<T> implements Codec<T> {

    /** Any string in a command can become a map key in the state, and the snapshot must still be readable. */
    private static final JsonFactory UNLIMITED = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .build())
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .build();

    private static final JsonMapper VALUES = mapperBuilder().build();
    private static final JsonMapper REQUESTS = builderOn(new JsonFactory())
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .build();
    private static final JsonMapper QUERY_RESULTS = mapperBuilder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();
    static final JsonMapper RESULTS = QUERY_RESULTS
            .rebuild()
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .annotationIntrospector(AnnotationIntrospector.pair(new SealedTypes(), new SortedSets()))
            .build();

    private static final Pattern ESCAPED_BACKSLASH_OR_SURROGATE =
            Pattern.compile("\\\\(?:\\\\|u(D[89A-F][0-9A-F]{2}))");

    private final String typeName;
    private final ObjectReader reader;
    private final ObjectWriter writer;

    private JacksonCodec(ObjectMapper mapper, Type type) {
        JavaType resolved = mapper.constructType(type);
        typeName = resolved.getRawClass().getSimpleName();
        reader = mapper.readerFor(resolved);
        writer = mapper.writerFor(resolved);
    }

    /**
     * The codecs of a service.
     *
     * <p>Commands and queries are strict: an unknown, missing or null record component is an error. Declare an optional
     * component, or one added in a later release, as {@link Optional}.
     *
     * <p>Results may be null, and clients ignore their unknown properties. Maps and sets in a command's result are written
     * in sorted order, because nodes compare those bytes.
     */
    public static <C, R, Q, A> Protocol<C, R, Q, A> protocol(
            Class<C> commands, Class<R> results, Class<Q> queries, Class<A> queryResults) {
        return new Protocol<>(
                of(REQUESTS, commands), of(RESULTS, results), of(REQUESTS, queries), of(QUERY_RESULTS, queryResults));
    }

    /** A codec for trusted values, such as the state. It allows nulls, keeps the order of maps and has no size limits. */
    public static <T> Codec<T> of(Class<T> type) {
        return of(VALUES, type);
    }

    /** Like {@link #of(Class)}, for a generic type. */
    public static <T> Codec<T> of(TypeReference<T> type) {
        return of(VALUES, type);
    }

    /** A codec that uses this JSON mapper as it is; see {@link #mapperBuilder}. */
    public static <T> Codec<T> of(ObjectMapper mapper, Class<T> type) {
        return new JacksonCodec<>(mapper, type);
    }

    /** Like {@link #of(ObjectMapper, Class)}, for a generic type. */
    public static <T> Codec<T> of(ObjectMapper mapper, TypeReference<T> type) {
        return new JacksonCodec<>(mapper, type.getType());
    }

    /** The settings of {@link #of(Class)}, to which you can add modules. */
    public static JsonMapper.Builder mapperBuilder() {
        return builderOn(UNLIMITED);
    }

    private static JsonMapper.Builder builderOn(JsonFactory factory) {
        return JsonMapper.builder(factory)
                .annotationIntrospector(new SealedTypes())
                // By getters, a private field would be left out and a derived value could not be read back.
                .changeDefaultVisibility(visible -> visible.withVisibility(PropertyAccessor.FIELD, Visibility.ANY)
                        .withVisibility(PropertyAccessor.GETTER, Visibility.NONE)
                        .withVisibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
                        .withVisibility(PropertyAccessor.SETTER, Visibility.NONE))
                .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
                .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .disable(EnumFeature.READ_ENUMS_USING_TO_STRING, EnumFeature.WRITE_ENUMS_USING_TO_STRING)
                // A restored node must hold the same values as the others: time zones and unpaired surrogates included.
                .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8);
    }

    @Override
    public byte[] encode(T value) {
        try {
            return writer.writeValueAsBytes(value);
        } catch (JacksonException e) {
            throw new IllegalArgumentException("cannot encode " + typeName + ": " + e.getOriginalMessage(), e);
        }
    }

    @Override
    public T decode(byte[] bytes) {
        try {
            return reader.readValue(unescapeSurrogates(Codec.utf8().decode(bytes)));
        } catch (JacksonException e) {
            throw new IllegalArgumentException("cannot decode " + typeName + ": " + e.getOriginalMessage(), e);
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
