package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import io.balsa.raft.jackson.KeyWriters.Style;
import java.util.Locale;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.DatabindContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * The mappers of one kind of value. All read the same, and a reader must never change the meaning of bytes that it once
 * accepted, because logs are replayed.
 *
 * @param original writes the bytes of the first codec, which must never change
 * @param current writes the stable bytes
 * @param snapshots writes while a snapshot is captured
 * @param stored like {@code current}, and in a {@link StableOrder} if the value may be a stored key
 */
record Mappers(ObjectMapper original, ObjectMapper current, ObjectMapper snapshots, ObjectMapper stored) {

    static {
        requireAnnotations();
    }

    /** Twice that of a request, because the state and the results wrap what commands contain. */
    private static final int MAX_DEPTH = 2 * JacksonDefaults.MAX_DEPTH;

    /**
     * Jackson shares its table of names between parsers, so whether it overflows would depend on earlier input. Only the size of the
     * command limits a string: Jackson's default is below the largest command, and has changed between its releases.
     */
    private static final JsonFactory LIMITED = JsonFactory.builder()
            .streamReadConstraints(JacksonDefaults.readLimits()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .streamWriteConstraints(JacksonDefaults.writeLimits())
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .build();

    /** Any string in a command can become a map key in the state, and the snapshot must still be readable. */
    private static final JsonFactory UNLIMITED = LIMITED.rebuild()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxDocumentLength(-1)
                    .maxTokenCount(-1)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxNestingDepth(MAX_DEPTH)
                    .build())
            .streamWriteConstraints(
                    StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
            .build();

    static final Mappers VALUES = forValues(builder().build());

    static final Mappers REQUESTS = forRequests(forMessages(builderOn(LIMITED))
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .build());

    static final Mappers RESULTS = commandResults();

    /** Clients ignore unknown properties, so empty ones need not be left out. */
    static final Mappers QUERY_RESULTS = new Mappers(
            withKeys(resultsBuilder().build(), Style.ORIGINAL),
            withStableText(resultsBuilder().build()));

    Mappers(ObjectMapper original, ObjectMapper current) {
        this(original, current, current, current);
    }

    private static void requireAnnotations() {
        try {
            Class.forName("com.fasterxml.jackson.annotation.JsonSerializeAs");
        } catch (ClassNotFoundException e) {
            throw new LinkageError(
                    "Jackson 3 needs com.fasterxml.jackson.core:jackson-annotations 2.21 or later, but the application"
                            + " pins an older one; raise it, which Jackson 2 allows",
                    e);
        }
    }

    /** Whether this mapper started from {@link #builder}. */
    static boolean isOurs(ObjectMapper mapper) {
        return mapper.serializationConfig().getAnnotationIntrospector().allIntrospectors().stream()
                .anyMatch(SealedTypes.class::isInstance);
    }

    /** Whether this serializer or deserializer is Jackson's, and not the application's. */
    static boolean isJacksons(Object handler) {
        return handler.getClass().getName().startsWith(ObjectMapper.class.getPackageName());
    }

    /** A value may be a stored key, which must be found again. So only snapshots leave its empty components out. */
    static Mappers forValues(ObjectMapper original) {
        ObjectMapper current = withStableText(original);
        return new Mappers(
                withModifier(withKeys(original, Style.ORIGINAL), new StableOrder()),
                current,
                withIntrospector(current, EmptyOptionals.IN_SNAPSHOTS),
                withModifier(current, new StableOrder()));
    }

    /** One format for every scope. Empty components are left out, so that adding one does not change a stored key. */
    static Mappers canonical(ObjectMapper base) {
        ObjectMapper exact = base.rebuild()
                .defaultLocale(Locale.US) // the JVM's would choose the digits and the calendar of a date pattern
                .serializationContexts(new TypedViews())
                .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
                .enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED)
                .defaultAttributes(
                        base.serializationConfig().getAttributes().withSharedAttribute(Style.CANONICAL, true))
                .addModule(reading(new CanonicalReaders(base)))
                .build();
        ObjectMapper unsorted = withIntrospector(withKeys(exact, Style.CANONICAL), EmptyOptionals.COMPONENTS);
        ObjectMapper sorted = withModifier(unsorted, CanonicalOrder.OF_VALUES);
        return new Mappers(sorted, unsorted, sorted, sorted);
    }

    /** A new mapper that writes the {@link ComparedForm}. */
    static ObjectMapper comparing(ObjectMapper base) {
        return withIntrospector(canonical(base).stored, new ComparedForm.NumberedIds());
    }

    /** Whether the context belongs to a mapper of {@link #canonical}. */
    static boolean isCanonical(DatabindContext context) {
        return context.getAttribute(Style.CANONICAL) != null;
    }

    private static Mappers basedOn(ObjectMapper original) {
        return new Mappers(
                withKeys(original, Style.ORIGINAL),
                withIntrospector(withStableText(original), EmptyOptionals.COMPONENTS));
    }

    /** A command must be fit for a snapshot. */
    private static Mappers forRequests(ObjectMapper original) {
        Mappers plain = basedOn(original);
        return new Mappers(
                plain.original,
                plain.current,
                withIntrospector(withStableText(original), EmptyOptionals.IN_SNAPSHOTS),
                plain.stored);
    }

    private static Mappers commandResults() {
        Mappers unsorted = basedOn(resultsBuilder()
                .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                .build());
        ObjectMapper sortingMaps = withIntrospector(unsorted.current, new SortedMaps());
        return new Mappers(
                withIntrospector(unsorted.original, new SortedSets(() -> Mappers.RESULTS.original)),
                withIntrospector(sortingMaps, new SortedSets(() -> Mappers.RESULTS.current)));
    }

    /** A new mapper that writes what {@link #RESULTS} does, but keeps a declared order. */
    static ObjectMapper orderedResults() {
        ObjectMapper unsorted = resultsBuilder()
                .serializationContexts(new TypedViews())
                .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                .build();
        return withModifier(basedOn(unsorted).current, CanonicalOrder.OF_RESULTS);
    }

    /** Jackson's own writer prints the shortest digits of a number, as the JDK does only from version 19. */
    private static ObjectMapper withStableText(ObjectMapper mapper) {
        return withKeys(
                mapper.rebuild()
                        .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
                        .build(),
                Style.STABLE);
    }

    private static ObjectMapper withKeys(ObjectMapper mapper, Style usual) {
        return withModifier(mapper, new KeyWriters(usual));
    }

    private static ObjectMapper withModifier(ObjectMapper mapper, ValueSerializerModifier modifier) {
        return mapper.rebuild()
                .addModule(new SimpleModule(modifier.getClass().getName()).setSerializerModifier(modifier))
                .build();
    }

    /** A new mapper that writes a {@link Sample} of what {@code whole} writes. */
    static ObjectMapper sampling(ObjectMapper whole) {
        return withModifier(whole, new SampleWriters());
    }

    /** The mapper's own introspectors take precedence, so explicit annotations do too. */
    private static ObjectMapper withIntrospector(ObjectMapper mapper, AnnotationIntrospector added) {
        AnnotationIntrospector own = mapper.serializationConfig().getAnnotationIntrospector();
        return mapper.rebuild()
                .annotationIntrospector(AnnotationIntrospector.pair(own, added))
                .build();
    }

    private static JsonMapper.Builder resultsBuilder() {
        return forMessages(builder()).disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }

    private static JsonMapper.Builder forMessages(JsonMapper.Builder builder) {
        return builder.addModule(reading(new KotlinObjects()));
    }

    private static SimpleModule reading(ValueDeserializerModifier modifier) {
        return new SimpleModule(modifier.getClass().getName()).setDeserializerModifier(modifier);
    }

    static JsonMapper.Builder builder() {
        return builderOn(UNLIMITED);
    }

    private static JsonMapper.Builder builderOn(JsonFactory factory) {
        return JacksonDefaults.setIn(JsonMapper.builder(factory))
                .annotationIntrospector(new SealedTypes())
                .addModule(new KeyReaders())
                .addModule(new EmptyReferences())
                .addModule(CompositeKeys.module())
                .addModule(new Pages())
                .addModule(CommandSet.module())
                .addModule(reading(new MissingPrimitives()))
                .addModule(new SimpleModule(Losses.class.getName()).setSerializerModifier(new Losses()))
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
}
