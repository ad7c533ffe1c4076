package io.balsa.raft.examples.kvstore.http;

import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The checks of a request's JSON body. Each throws {@link IllegalArgumentException} with a message for the client. */
final class RequestJson {

    private static final ObjectReader READER = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS) // parse() checks this
            .build()
            .readerFor(JsonNode.class);

    private RequestJson() {}

    /** Streams the body through {@code reader}, which starts at the opening brace and stops at the closing one. */
    static <T> T parse(byte[] json, Function<JsonParser, T> reader) {
        try (JsonParser parser = READER.createParser(json)) {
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
    static JsonNode object(byte[] json, Set<String> names) {
        return parse(json, parser -> object(parser, names));
    }

    /** Reads the object at the parser's position. Stops at the first unknown or nested field, which bounds memory use. */
    static JsonNode object(JsonParser parser, Set<String> names) {
        if (parser.currentToken() != JsonToken.START_OBJECT) {
            throw new IllegalArgumentException("expected a JSON object");
        }
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            requireKnown(name, names);
            if (parser.nextToken().isStructStart()) {
                throw new IllegalArgumentException("'" + name + "' must not be an object or an array");
            }
            object.set(name, READER.<JsonNode>readValue(parser));
        }
        return object;
    }

    /** Reads an empty body as an empty object. */
    static JsonNode optionalObject(byte[] json, Set<String> names) {
        return json.length == 0 ? JsonNodeFactory.instance.objectNode() : object(json, names);
    }

    static void requireKnown(String name, Set<String> names) {
        if (!names.contains(name)) {
            throw new IllegalArgumentException("unknown field '" + name + "'");
        }
    }

    /** Returns a 64-bit integer field, or empty if the field is absent or null. */
    static OptionalLong number(JsonNode object, String name) {
        if (!object.hasNonNull(name)) {
            return OptionalLong.empty();
        }
        JsonNode node = object.get(name);
        if (!node.isIntegralNumber() || !node.canConvertToLong()) {
            throw new IllegalArgumentException("'" + name + "' must be an integer");
        }
        return OptionalLong.of(node.longValue());
    }

    /** Returns a required string field. */
    static String text(JsonNode object, String name) {
        if (!object.path(name).isString()) {
            throw new IllegalArgumentException("the body needs '" + name + "', a string");
        }
        return object.get(name).stringValue();
    }
}
