package io.balsa.raft.jackson;

import io.balsa.raft.typed.Key;
import java.io.StringWriter;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.module.SimpleModule;

/** Maps a {@link Key} to the array of its parts, and as a map's key to the text of that array. Logs hold both, so they must never change. */
final class CompositeKeys {

    private static final String FORM =
            "a Key is an array of one or more strings, whole numbers, booleans, nulls, or objects"
                    + " with one string named uuid, instant or base64";

    private CompositeKeys() {}

    static SimpleModule module() {
        return new SimpleModule(CompositeKeys.class.getName())
                .addSerializer(Key.class, new ValueSerializer<Key>() {
                    @Override
                    public void serialize(Key key, JsonGenerator out, SerializationContext context) {
                        write(key, out);
                    }
                })
                .addKeySerializer(Key.class, new ValueSerializer<Key>() {
                    @Override
                    public void serialize(Key key, JsonGenerator out, SerializationContext context) {
                        StringWriter json = new StringWriter();
                        try (JsonGenerator nested = context.createGenerator(json)) {
                            write(key, nested);
                        }
                        out.writeName(json.toString());
                    }
                })
                .addDeserializer(Key.class, new ValueDeserializer<Key>() {
                    @Override
                    public Key deserialize(JsonParser in, DeserializationContext context) {
                        return read(in, context);
                    }
                })
                .addKeyDeserializer(Key.class, new KeyDeserializer() {
                    @Override
                    public Object deserializeKey(String name, DeserializationContext context) {
                        try (JsonParser nested = context.createParser(name)) {
                            nested.nextToken();
                            Key key = read(nested, context);
                            require(nested.nextToken() == null, context);
                            return key;
                        }
                    }
                });
    }

    private static void write(Key key, JsonGenerator out) {
        out.writeStartArray();
        for (Object part : key.parts()) {
            switch (part) {
                case null -> out.writeNull();
                case String text -> out.writeString(text);
                case Long number -> out.writeNumber(number.longValue());
                case Boolean flag -> out.writeBoolean(flag);
                case byte[] bytes -> writeNamed("base64", Base64.getEncoder().encodeToString(bytes), out);
                case LocalDate date -> writeNamed("date", date.toString(), out);
                default -> writeNamed(part instanceof UUID ? "uuid" : "instant", part.toString(), out);
            }
        }
        out.writeEndArray();
    }

    private static void writeNamed(String kind, String text, JsonGenerator out) {
        out.writeStartObject().writeStringProperty(kind, text).writeEndObject();
    }

    private static Key read(JsonParser in, DeserializationContext context) {
        require(in.hasToken(JsonToken.START_ARRAY), context);
        List<@Nullable Object> parts = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
            parts.add(readPart(in, context));
        }
        require(!parts.isEmpty(), context);
        return Key.of(parts.getFirst(), parts.subList(1, parts.size()).toArray());
    }

    private static @Nullable Object readPart(JsonParser in, DeserializationContext context) {
        return switch (in.currentToken()) {
            case VALUE_NULL -> null;
            case VALUE_STRING -> in.getString();
            case VALUE_NUMBER_INT -> in.getLongValue();
            case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
            case START_OBJECT -> readNamed(in, context);
            default -> context.reportInputMismatch(Key.class, FORM);
        };
    }

    private static Object readNamed(JsonParser in, DeserializationContext context) {
        Function<String, Object> parser = switch (String.valueOf(in.nextName())) {
            case "uuid" -> UUID::fromString;
            case "instant" -> Instant::parse;
            case "date" -> allowsDates() ? LocalDate::parse : context.reportInputMismatch(Key.class, FORM);
            case "base64" -> Base64.getDecoder()::decode;
            default -> context.reportInputMismatch(Key.class, FORM);
        };
        require(in.nextToken() == JsonToken.VALUE_STRING, context);
        String text = in.getString();
        require(in.nextToken() == JsonToken.END_OBJECT, context);
        try {
            return parser.apply(text); // not the mapper's reader, which an application may have replaced
        } catch (IllegalArgumentException | DateTimeException _) {
            return context.reportInputMismatch(Key.class, FORM);
        }
    }

    /** Below library level 8, a command must be refused in the words of earlier releases. */
    private static boolean allowsDates() {
        try {
            var _ = Key.of(LocalDate.EPOCH);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private static void require(boolean hasForm, DeserializationContext context) {
        if (!hasForm) {
            var _ = context.reportInputMismatch(Key.class, FORM);
        }
    }
}
