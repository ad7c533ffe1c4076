package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.time.temporal.Temporal;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.jackson.JsonNodeDeserializer;
import tools.jackson.databind.deser.jdk.MapDeserializer;
import tools.jackson.databind.deser.std.ContainerDeserializerBase;
import tools.jackson.databind.jsontype.TypeDeserializer;

/**
 * One pass over a command's tokens, which finds its {@link DecodedSize} without creating a value. The declared types decide what a token
 * costs, because a string may become an enum and an object a record. What an application's deserializer reads counts as nothing.
 *
 * <p>Sizes are those of the smallest layout of a JVM: headers of 8 bytes, references of 4, and one byte per character.
 */
final class TokenCount {

    private static final int HEADER_BYTES = 8;
    private static final int ARRAY_HEADER_BYTES = 12;
    private static final int REFERENCE_BYTES = 4;
    private static final int SMALL_OBJECT_BYTES = 16;
    private static final int STRING_BYTES = 24;
    private static final int MAP_BYTES = 40;
    private static final int ENTRY_BYTES = 24;

    /** What a linked map adds to itself and to each entry. */
    private static final int LINKS_BYTES = 8;

    private static final int FIRST_TABLE_BYTES = 80;

    /** The JDK shares the boxes of small numbers. */
    private static final int MAX_SHARED_NUMBER_LENGTH = 4;

    private static final Set<String> STANDARD_READERS = Set.of(
            MapDeserializer.class.getPackageName(),
            BeanDeserializerBase.class.getPackageName(),
            JsonNodeDeserializer.class.getPackageName());

    private static final String READERS_OF_OPTIONALS_AND_TIMES = "tools.jackson.databind.ext.";

    private final JsonParser in;
    private final DeserializationContext context;
    private final Map<JavaType, ValueDeserializer<?>> readers = new HashMap<>();
    private final Map<JavaType, Optional<TypeDeserializer>> typeReaders = new HashMap<>();
    private final TextScanner texts;
    private final BitSet seenTexts; // by hash; a collision only lowers the bound
    private long builtBytes;
    private long keptBytes;
    private long unshedBytes; // built and not kept, among the arguments of the constructors that have yet to run
    private long peakBytes;

    private TokenCount(JsonParser in, byte[] json) {
        this.in = in;
        texts = new TextScanner(characters(json));
        context = Shape.contextOf(in);
        seenTexts = new BitSet(Math.max(1, json.length));
    }

    static DecodedSize of(ObjectMapper mapper, JavaType type, byte[] json) {
        try (JsonParser in = mapper.createParser(characters(json))) {
            return new TokenCount(in, json).count(type);
        }
    }

    private static Reader characters(byte[] json) {
        return new InputStreamReader(new ByteArrayInputStream(json), StandardCharsets.UTF_8);
    }

    private DecodedSize count(JavaType type) {
        try {
            in.nextToken();
            value(type, null);
            return new DecodedSize(builtBytes, keptBytes, peakBytes);
        } catch (RuntimeException | StackOverflowError _) {
            return new DecodedSize(builtBytes, 0, peakBytes); // decoding gets this far too, and then reports the fault
        }
    }

    /** @param given the deserializer that the enclosing property or container has chosen, if any */
    private void value(JavaType type, @Nullable ValueDeserializer<?> given) {
        ValueDeserializer<?> reader = given != null ? given : readerOf(type);
        JsonToken token = in.currentToken();
        Optional<TypeDeserializer> subtypes = token == JsonToken.START_OBJECT
                ? typeReaders.computeIfAbsent(type, base -> Optional.ofNullable(context.findTypeDeserializer(base)))
                : Optional.empty();
        if (subtypes.isPresent() && (reader instanceof AbstractDeserializer || isStandard(reader))) {
            subtype(subtypes.get());
        } else if (token == JsonToken.VALUE_NULL || !isStandard(reader)) {
            in.skipChildren();
        } else if (type.isReferenceType()) {
            add(SMALL_OBJECT_BYTES, SMALL_OBJECT_BYTES);
            value(type.getContentType(), (ValueDeserializer<?>)
                    type.getContentType().getValueHandler());
        } else if (token.isScalarValue()) {
            scalar(type);
        } else if (token == JsonToken.START_OBJECT && reader instanceof BeanDeserializerBase bean) {
            properties(bean);
        } else if (type.isContainerType() || isUntyped(type)) {
            container(type, reader);
        } else {
            in.skipChildren();
        }
    }

    private ValueDeserializer<?> readerOf(JavaType type) {
        return readers.computeIfAbsent(type, declared -> context.findContextualValueDeserializer(declared, null));
    }

    private static boolean isStandard(ValueDeserializer<?> reader) {
        String name = reader.getClass().getPackageName();
        return STANDARD_READERS.contains(name) || name.startsWith(READERS_OF_OPTIONALS_AND_TIMES);
    }

    private static boolean isUntyped(JavaType type) {
        return type.isJavaLangObject() || type.isTypeOrSubTypeOf(JsonNode.class);
    }

    /** Counts the properties that follow the type's name, which the codec writes first. */
    private void subtype(TypeDeserializer subtypes) {
        boolean isNamed = subtypes.getTypeInclusion() == JsonTypeInfo.As.PROPERTY;
        for (String name = in.nextName(); name != null; name = in.nextName()) {
            if (in.nextToken() == JsonToken.VALUE_STRING && isNamed && name.equals(subtypes.getPropertyName())) {
                JavaType named = subtypes.getTypeIdResolver().typeFromId(context, in.getString());
                if (named != null && readerOf(named) instanceof BeanDeserializerBase bean && isStandard(bean)) {
                    properties(bean);
                    break;
                }
            }
            in.skipChildren();
        }
    }

    private void properties(BeanDeserializerBase bean) {
        long outerBytes = unshedBytes;
        long ownBytes = HEADER_BYTES;
        for (String name = in.nextName(); name != null; name = in.nextName()) {
            in.nextToken();
            SettableBeanProperty property = bean.findProperty(PropertyName.construct(name));
            if (property == null || property.isIgnorable()) {
                in.skipChildren();
            } else {
                ownBytes += slotBytes(property.getType());
                value(property.getType(), property.getValueDeserializer());
            }
        }
        add(aligned(ownBytes), aligned(ownBytes));
        unshedBytes = outerBytes;
    }

    private void container(JavaType type, ValueDeserializer<?> reader) {
        JavaType content = isUntyped(type) ? type : type.getContentType();
        ValueDeserializer<?> contentReader =
                reader instanceof ContainerDeserializerBase<?> own ? own.getContentDeserializer() : null;
        if (in.currentToken() == JsonToken.START_OBJECT && (type.isMapLikeType() || isUntyped(type))) {
            entries(type, content, contentReader);
        } else if (in.currentToken() == JsonToken.START_ARRAY && !type.isMapLikeType()) {
            elements(type, content, contentReader);
        } else {
            in.skipChildren();
        }
    }

    private void entries(JavaType type, JavaType content, @Nullable ValueDeserializer<?> contentReader) {
        boolean hasTextKeys = isUntyped(type) || type.getKeyType().hasRawClass(String.class);
        boolean hasEntries = hasTextKeys || !type.getKeyType().isEnumType();
        boolean isLinked =
                hasEntries && (isUntyped(type) || type.hasRawClass(Map.class) || type.hasRawClass(LinkedHashMap.class));
        int linksBytes = isLinked ? LINKS_BYTES : 0;
        add(hasEntries ? MAP_BYTES + linksBytes : SMALL_OBJECT_BYTES, 0);
        String name = in.nextName();
        if (name != null) {
            add(isLinked ? FIRST_TABLE_BYTES : 0, SMALL_OBJECT_BYTES);
        }
        for (; name != null; name = in.nextName()) {
            add(hasEntries ? ENTRY_BYTES + linksBytes : REFERENCE_BYTES, REFERENCE_BYTES);
            if (hasTextKeys) {
                text(name.length(), name.hashCode());
            }
            in.nextToken();
            value(content, contentReader);
        }
    }

    /** An element that keeps nothing new may be a repetition, which a set drops. */
    private void elements(JavaType type, JavaType content, @Nullable ValueDeserializer<?> contentReader) {
        boolean isSet = type.isTypeOrSubTypeOf(Set.class);
        add(SMALL_OBJECT_BYTES, 0);
        while (in.nextToken() != JsonToken.END_ARRAY) {
            long keptBefore = keptBytes;
            long unshedBefore = unshedBytes;
            value(content, contentReader);
            if (isSet && keptBytes == keptBefore) {
                builtBytes -= unshedBytes - unshedBefore;
                unshedBytes = unshedBefore;
            } else {
                add(slotBytes(content) + (isSet ? ENTRY_BYTES : 0), slotBytes(content));
            }
        }
    }

    private void scalar(JavaType type) {
        if (in.currentToken() != JsonToken.VALUE_STRING) {
            boolean isBoxed =
                    in.currentToken().isNumeric() && (isUntyped(type) || type.isTypeOrSubTypeOf(Number.class));
            if (isBoxed
                    && (in.currentToken() == JsonToken.VALUE_NUMBER_FLOAT
                            || in.getStringLength() > MAX_SHARED_NUMBER_LENGTH)) {
                add(SMALL_OBJECT_BYTES, SMALL_OBJECT_BYTES);
            }
        } else if (type.hasRawClass(String.class) || isUntyped(type)) {
            TextScanner.Text text = readText();
            text(text.length(), text.hash());
        } else if (type.hasRawClass(byte[].class)) {
            long bytes = ARRAY_HEADER_BYTES + readText().length() / 4 * 3 - 2; // Base64, with its padding
            add(bytes, bytes);
        } else if (type.hasRawClass(UUID.class) || type.isTypeOrSubTypeOf(Temporal.class)) {
            add(SMALL_OBJECT_BYTES, SMALL_OBJECT_BYTES);
        }
    }

    private TextScanner.Text readText() {
        return texts.stringAt(in.currentTokenLocation().getCharOffset());
    }

    private void text(long length, int hashCode) {
        long bytes = length == 0 ? 0 : STRING_BYTES + aligned(ARRAY_HEADER_BYTES + length);
        int bit = Math.floorMod(hashCode, seenTexts.size());
        add(bytes, seenTexts.get(bit) ? 0 : bytes);
        seenTexts.set(bit);
    }

    private void add(long built, long kept) {
        builtBytes += built;
        keptBytes += kept;
        unshedBytes += built - kept;
        peakBytes = Math.max(peakBytes, keptBytes + unshedBytes);
    }

    /** The size of a field or an array's element. */
    private static int slotBytes(JavaType type) {
        if (type.hasRawClass(long.class) || type.hasRawClass(double.class)) {
            return Long.BYTES;
        }
        return !type.isPrimitive() || type.hasRawClass(int.class) || type.hasRawClass(float.class)
                ? REFERENCE_BYTES
                : 1;
    }

    private static long aligned(long bytes) {
        return (bytes + 7) & -8;
    }
}
