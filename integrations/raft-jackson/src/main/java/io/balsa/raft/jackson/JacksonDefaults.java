package io.balsa.raft.jackson;

import java.util.List;
import java.util.Set;
import tools.jackson.core.Base64Variants;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The settings from which every mapper of the library starts, so that no release of Jackson changes them (ADR 199). They are the defaults
 * of Jackson 3.0 to 3.3. Features are listed by name, because an older Jackson lacks some. A feature that is not listed keeps its default.
 */
final class JacksonDefaults {

    /** The limit on the nesting of a request. */
    static final int MAX_DEPTH = 500;

    private static final int MAX_NAME_LENGTH = 50_000;
    private static final int MAX_NUMBER_LENGTH = 1_000;
    private static final long NO_LIMIT = -1;

    /** One of the builder's {@code configure} methods. */
    interface Setter<F> {
        JsonMapper.Builder set(JsonMapper.Builder builder, F feature, boolean state);
    }

    /** The features of one enum. */
    record Features<F extends Enum<F>>(Class<F> type, Setter<F> setter, Set<String> enabled, Set<String> disabled) {

        Features(Class<F> type, Setter<F> setter, String enabled, String disabled) {
            this(type, setter, words(enabled), words(disabled));
        }

        private static Set<String> words(String text) {
            return Set.of(text.replace('\n', ' ').split(" "));
        }

        private void setIn(JsonMapper.Builder builder) {
            for (F feature : type.getEnumConstants()) {
                boolean isEnabled = enabled.contains(feature.name());
                if (isEnabled || disabled.contains(feature.name())) {
                    var _ = setter.set(builder, feature, isEnabled);
                }
            }
        }
    }

    static final List<Features<?>> FEATURES = List.of(
            new Features<>(DateTimeFeature.class, JsonMapper.Builder::configure, """
                    ADJUST_DATES_TO_CONTEXT_TIME_ZONE NORMALIZE_DESERIALIZED_ZONE_ID ONE_BASED_MONTHS
                    READ_DATE_TIMESTAMPS_AS_NANOSECONDS WRITE_DATES_WITH_CONTEXT_TIME_ZONE
                    WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS
                    """, """
                    ALWAYS_ALLOW_STRINGIFIED_DATE_TIMESTAMPS ALWAYS_WRITE_SUBSECOND_DIGITS TRUNCATE_TO_MSECS_ON_READ
                    TRUNCATE_TO_MSECS_ON_WRITE USE_TIME_ZONE_FOR_LENIENT_DATE_PARSING WRITE_DATES_AS_TIMESTAMPS
                    WRITE_DATES_WITH_ZONE_ID WRITE_DATE_KEYS_AS_TIMESTAMPS WRITE_DURATIONS_AS_TIMESTAMPS
                    WRITE_UTC_AS_OFFSET
                    """),
            new Features<>(DeserializationFeature.class, JsonMapper.Builder::configure, """
                    ACCEPT_FLOAT_AS_INT EAGER_DESERIALIZER_FETCH FAIL_ON_INVALID_SUBTYPE
                    FAIL_ON_MISSING_EXTERNAL_TYPE_ID_PROPERTY FAIL_ON_NULL_FOR_PRIMITIVES FAIL_ON_TRAILING_TOKENS
                    FAIL_ON_UNKNOWN_INJECT_VALUE FAIL_ON_UNRESOLVED_OBJECT_IDS IGNORE_ABSTRACT_TYPES_FOR_DEDUCTION
                    WRAP_EXCEPTIONS
                    """, """
                    ACCEPT_EMPTY_ARRAY_AS_NULL_OBJECT ACCEPT_EMPTY_STRING_AS_NULL_OBJECT ACCEPT_SINGLE_VALUE_AS_ARRAY
                    FAIL_ON_IGNORED_PROPERTIES FAIL_ON_MISSING_CREATOR_PROPERTIES FAIL_ON_NULL_CREATOR_PROPERTIES
                    FAIL_ON_READING_DUP_TREE_KEY FAIL_ON_SUBTYPE_CLASS_NOT_REGISTERED FAIL_ON_UNEXPECTED_VIEW_PROPERTIES
                    FAIL_ON_UNKNOWN_PROPERTIES UNWRAP_ROOT_VALUE UNWRAP_SINGLE_VALUE_ARRAYS USE_BIG_DECIMAL_FOR_FLOATS
                    USE_BIG_INTEGER_FOR_INTS USE_JAVA_ARRAY_FOR_JSON_ARRAY USE_LONG_FOR_INTS
                    USE_NULL_FOR_EMPTY_UNWRAPPED USE_NULL_FOR_MISSING_REFERENCE_VALUES
                    """),
            new Features<>(EnumFeature.class, JsonMapper.Builder::configure, """
                    READ_ENUMS_USING_TO_STRING WRITE_ENUMS_USING_TO_STRING
                    """, """
                    FAIL_ON_NUMBERS_FOR_ENUMS READ_ENUM_KEYS_USING_INDEX READ_UNKNOWN_ENUM_VALUES_AS_NULL
                    READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE WRITE_ENUMS_TO_LOWERCASE WRITE_ENUMS_USING_INDEX
                    WRITE_ENUM_KEYS_USING_INDEX
                    """),
            new Features<>(JsonNodeFeature.class, JsonMapper.Builder::configure, """
                    READ_NULL_PROPERTIES WRITE_NULL_PROPERTIES
                    """, """
                    FAIL_ON_NAN_TO_BIG_DECIMAL_COERCION MAP_ABSENT_TO_MISSING STRIP_TRAILING_BIGDECIMAL_ZEROES
                    USE_BIG_DECIMAL_FOR_FLOATS WRITE_PROPERTIES_SORTED
                    """),
            new Features<>(JsonReadFeature.class, JsonMapper.Builder::configure, """

                    """, """
                    ALLOW_BACKSLASH_ESCAPING_ANY_CHARACTER ALLOW_HEXADECIMAL_NUMBERS ALLOW_JAVA_COMMENTS
                    ALLOW_LEADING_DECIMAL_POINT_FOR_NUMBERS ALLOW_LEADING_PLUS_SIGN_FOR_NUMBERS
                    ALLOW_LEADING_ZEROS_FOR_NUMBERS ALLOW_MISSING_VALUES ALLOW_NON_NUMERIC_NUMBERS ALLOW_RS_CONTROL_CHAR
                    ALLOW_SINGLE_QUOTES ALLOW_TRAILING_COMMA ALLOW_TRAILING_DECIMAL_POINT_FOR_NUMBERS
                    ALLOW_UNESCAPED_CONTROL_CHARS ALLOW_UNQUOTED_PROPERTY_NAMES ALLOW_YAML_COMMENTS
                    """),
            new Features<>(JsonWriteFeature.class, JsonMapper.Builder::configure, """
                    COMBINE_UNICODE_SURROGATES_IN_UTF8 QUOTE_PROPERTY_NAMES WRITE_HEX_UPPER_CASE WRITE_NAN_AS_STRINGS
                    """, """
                    ESCAPE_FORWARD_SLASHES ESCAPE_NON_ASCII WRITE_NUMBERS_AS_STRINGS
                    """),
            new Features<>(MapperFeature.class, JsonMapper.Builder::configure, """
                    ALLOW_COERCION_OF_SCALARS ALLOW_VOID_VALUED_PROPERTIES APPLY_DEFAULT_VALUES
                    CAN_OVERRIDE_ACCESS_MODIFIERS DETECT_PARAMETER_NAMES FIX_FIELD_NAME_UPPER_CASE_PREFIX
                    IGNORE_MERGE_FOR_UNMERGEABLE INFER_BUILDER_TYPE_BINDINGS INFER_CREATOR_FROM_CONSTRUCTOR_PROPERTIES
                    INFER_PROPERTY_MUTATORS OVERRIDE_PUBLIC_ACCESS_MODIFIERS REQUIRE_TYPE_ID_FOR_SUBTYPES
                    SORT_CREATOR_PROPERTIES_FIRST SORT_PROPERTIES_ALPHABETICALLY SORT_PROPERTIES_BY_INDEX
                    USE_ANNOTATIONS
                    """, """
                    ACCEPT_CASE_INSENSITIVE_ENUMS ACCEPT_CASE_INSENSITIVE_PROPERTIES ACCEPT_CASE_INSENSITIVE_VALUES
                    ALLOW_EXPLICIT_PROPERTY_RENAMING ALLOW_FINAL_FIELDS_AS_MUTATORS ALLOW_IS_GETTERS_FOR_NON_BOOLEAN
                    DEFAULT_VIEW_INCLUSION EXTERNAL_TYPE_ID_ALWAYS_VISIBLE INFER_RECORD_GETTERS_FROM_COMPONENTS_ONLY
                    INVERSE_READ_WRITE_ACCESS PROPAGATE_TRANSIENT_MARKER REQUIRE_SETTERS_FOR_GETTERS
                    USE_BASE_TYPE_AS_DEFAULT_IMPL USE_GETTERS_AS_SETTERS USE_REAL_INCLUDE_NON_DEFAULT USE_STATIC_TYPING
                    USE_WRAPPER_NAME_AS_PROPERTY_NAME WRAPPERS_DEFAULT_TO_NULL
                    """),
            new Features<>(SerializationFeature.class, JsonMapper.Builder::configure, """
                    EAGER_SERIALIZER_FETCH FAIL_ON_SELF_REFERENCES FAIL_ON_UNWRAPPED_TYPE_IDENTIFIERS
                    FLUSH_AFTER_WRITE_VALUE WRAP_EXCEPTIONS WRITE_EMPTY_JSON_ARRAYS
                    """, """
                    APPLY_JSON_INCLUDE_FOR_CONTAINERS CLOSE_CLOSEABLE FAIL_ON_EMPTY_BEANS
                    FAIL_ON_ORDER_MAP_BY_INCOMPARABLE_KEY FAIL_ON_ORDER_SET_BY_INCOMPARABLE_ELEMENT INDENT_OUTPUT
                    ORDER_MAP_ENTRIES_BY_KEYS ORDER_SET_ELEMENTS USE_EQUALITY_FOR_OBJECT_ID WRAP_ROOT_VALUE
                    WRITE_CHAR_ARRAYS_AS_JSON_ARRAYS WRITE_SELF_REFERENCES_AS_NULL WRITE_SINGLE_ELEM_ARRAYS_UNWRAPPED
                    """),
            new Features<>(StreamReadFeature.class, JsonMapper.Builder::configure, """
                    AUTO_CLOSE_SOURCE CLEAR_CURRENT_TOKEN_ON_CLOSE USE_FAST_BIG_NUMBER_PARSER USE_FAST_DOUBLE_PARSER
                    """, """
                    IGNORE_UNDEFINED INCLUDE_SOURCE_IN_LOCATION STRICT_DUPLICATE_DETECTION
                    """),
            new Features<>(StreamWriteFeature.class, JsonMapper.Builder::configure, """
                    AUTO_CLOSE_CONTENT AUTO_CLOSE_TARGET FLUSH_PASSED_TO_STREAM
                    """, """
                    IGNORE_UNKNOWN STRICT_DUPLICATE_DETECTION USE_FAST_DOUBLE_WRITER WRITE_BIGDECIMAL_AS_PLAIN
                    """));

    private JacksonDefaults() {}

    static JsonMapper.Builder setIn(JsonMapper.Builder builder) {
        for (Features<?> features : FEATURES) {
            features.setIn(builder);
        }
        return builder.defaultBase64Variant(Base64Variants.MIME_NO_LINEFEEDS);
    }

    /** The limits on reading a request. Those that the application has changed for its whole JVM still apply. */
    static StreamReadConstraints.Builder readLimits() {
        StreamReadConstraints jacksons = StreamReadConstraints.builder().build();
        StreamReadConstraints current = StreamReadConstraints.defaults();
        StreamReadConstraints.Builder limits = current.rebuild();
        if (current.getMaxNestingDepth() == jacksons.getMaxNestingDepth()) {
            limits.maxNestingDepth(MAX_DEPTH);
        }
        if (current.getMaxNameLength() == jacksons.getMaxNameLength()) {
            limits.maxNameLength(MAX_NAME_LENGTH);
        }
        if (current.getMaxNumberLength() == jacksons.getMaxNumberLength()) {
            limits.maxNumberLength(MAX_NUMBER_LENGTH);
        }
        if (current.getMaxDocumentLength() == jacksons.getMaxDocumentLength()) {
            limits.maxDocumentLength(NO_LIMIT);
        }
        if (current.getMaxTokenCount() == jacksons.getMaxTokenCount()) {
            limits.maxTokenCount(NO_LIMIT);
        }
        return limits;
    }

    /** Like {@link #readLimits}, for writing. */
    static StreamWriteConstraints writeLimits() {
        StreamWriteConstraints current = StreamWriteConstraints.defaults();
        return current.getMaxNestingDepth()
                        == StreamWriteConstraints.builder().build().getMaxNestingDepth()
                ? current.rebuild().maxNestingDepth(MAX_DEPTH).build()
                : current;
    }
}
