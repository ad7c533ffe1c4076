package io.balsa.raft.examples.kvstore.protocol;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Writes JSON, and reads it without tolerating duplicate or unknown fields. Readers throw IllegalArgumentException. */
public final class StrictJson {

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS) // parse() checks this
            .build();

    private StrictJson() {}

    /** Returns the value as JSON in UTF-8. */
    public static byte[] write(Object value) {
        return MAPPER.writeValueAsBytes(value);
    }

    /** Returns the value as one line of JSON. */
    public static String line(Object value) {
        return MAPPER.writeValueAsString(value);
    }

    /**
     * Reads an object.
     *
     * @throws IllegalArgumentException if the bytes are not exactly one JSON object
     */
    public static JsonNode readObject(byte[] json) {
        return parse(json, MAPPER::readTree);
    }

    /**
     * Streams one JSON object through {@code reader}, which starts at the opening brace and stops at the closing one.
     *
     * @throws IllegalArgumentException if the bytes are not exactly one JSON object
     */
    public static <T> T parse(byte[] json, Function<JsonParser, T> reader) {
        try (JsonParser parser = MAPPER.createParser(json)) {
            if (parser.nextToken() == JsonToken.START_OBJECT) {
                T value = reader.apply(parser);
                if (parser.nextToken() == null) {
                    return value;
                }
            }
        } catch (JacksonException e) {
            throw new IllegalArgumentException("the body is not JSON: " + e.getOriginalMessage(), e);
        }
        throw new IllegalArgumentException("the body must be one JSON object");
    }

    /** Reads a flat object that has no fields other than these. */
    public static JsonNode object(byte[] json, Set<String> names) {
        return parse(json, parser -> object(parser, names));
    }

    /** Reads the object at the parser's position. Stops at the first unknown or nested field, which bounds memory use. */
    public static JsonNode object(JsonParser parser, Set<String> names) {
        if (parser.currentToken() != JsonToken.START_OBJECT) {
            throw new IllegalArgumentException("expected a JSON object");
        }
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            requireKnown(name, names);
            switch (parser.nextToken()) {
                case VALUE_STRING -> object.put(name, parser.getString());
                case VALUE_NUMBER_INT -> object.put(name, parser.getBigIntegerValue());
                case VALUE_NUMBER_FLOAT -> object.put(name, parser.getDoubleValue());
                case VALUE_TRUE, VALUE_FALSE -> object.put(name, parser.getBooleanValue());
                case VALUE_NULL -> object.putNull(name);
                default -> throw new IllegalArgumentException("'" + name + "' must not be an object or an array");
            }
        }
        return object;
    }

    /** Reads an empty body as an empty object. */
    public static JsonNode optionalObject(byte[] json, Set<String> names) {
        return json.length == 0 ? JsonNodeFactory.instance.objectNode() : object(json, names);
    }

    /** Returns the object after checking that it has only these fields. */
    public static JsonNode only(JsonNode object, Set<String> names) {
        object.propertyNames().forEach(name -> requireKnown(name, names));
        return object;
    }

    /** Refuses a field that is not among these names. */
    public static void requireKnown(String name, Set<String> names) {
        if (!names.contains(name)) {
            throw new IllegalArgumentException("unknown field '" + name + "'");
        }
    }

    /** Returns a 64-bit integer field, or empty if the field is absent or null. */
    public static OptionalLong number(JsonNode object, String name) {
        JsonNode node = object.get(name);
        if (node == null || node.isNull()) {
            return OptionalLong.empty();
        }
        if (!node.isIntegralNumber() || !node.canConvertToLong()) {
            throw new IllegalArgumentException("'" + name + "' must be an integer");
        }
        return OptionalLong.of(node.longValue());
    }

    /** Returns a required string field. */
    public static String text(JsonNode object, String name) {
        return Optional.ofNullable(object.get(name))
                .filter(JsonNode::isString)
                .map(JsonNode::stringValue)
                .orElseThrow(() -> new IllegalArgumentException("the body needs '" + name + "', a string"));
    }
}
