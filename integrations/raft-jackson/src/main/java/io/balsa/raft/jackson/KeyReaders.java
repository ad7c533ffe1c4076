package io.balsa.raft.jackson;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.Version;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.deser.KeyDeserializers;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.jdk.JDKKeyDeserializer;

/** Reads map keys that {@link KeyWriters} wrote as JSON, for the types that Jackson has no other way to read. */
final class KeyReaders extends JacksonModule implements KeyDeserializers {

    /** A reader's attribute: which keys it also reads from their {@code toString}. Without the attribute, none. */
    enum OriginalKeys {
        /** Keys whose text can be read in only one way. */
        UNAMBIGUOUS,
        /** Also records of one string, whose text the stable format would take for that string. */
        ALL
    }

    static boolean isStructured(JavaType type) {
        return type.isRecordType() || SealedTypes.isHierarchy(type.getRawClass());
    }

    @Override
    public @Nullable KeyDeserializer findKeyDeserializer(
            JavaType type, DeserializationConfig config, BeanDescription.Supplier bean) {
        if (!isStructured(type) || isCreatedFromString(bean.get())) {
            return null;
        }
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) {
                Optional<Object> original = key.startsWith("{") || context.getAttribute(OriginalKeys.class) == null
                        ? Optional.empty()
                        : RecordText.parse(type, key);
                return original.orElseGet(() -> readJson(key, type, context));
            }
        };
    }

    static Object readJson(String key, JavaType type, DeserializationContext context) {
        try (JsonParser nested = context.createParser(key)) {
            nested.nextToken();
            return context.readValue(nested, type);
        }
    }

    /** The creators that Jackson's {@code JDKKeyDeserializers} looks for. */
    static boolean isCreatedFromString(BeanDescription bean) {
        return bean.getConstructors().stream()
                        .anyMatch(creator -> takesString(creator.getAnnotated().getParameterTypes()))
                || bean.getFactoryMethods().stream().anyMatch(creator -> takesString(creator.getRawParameterTypes()));
    }

    private static boolean takesString(Class<?>[] parameters) {
        return Arrays.equals(parameters, new Class<?>[] {String.class});
    }

    @Override
    public void setupModule(SetupContext context) {
        context.addKeyDeserializers(this);
        context.addDeserializerModifier(new Unwrapping());
    }

    @Override
    public String getModuleName() {
        return KeyReaders.class.getName();
    }

    @Override
    public Version version() {
        return Version.unknownVersion();
    }

    private static final class Unwrapping extends ValueDeserializerModifier {

        private static final long serialVersionUID = 1L;

        @Override
        public KeyDeserializer modifyKeyDeserializer(
                DeserializationConfig config, JavaType type, KeyDeserializer standard) {
            return unwrapping(type, JdkKeys.correcting(type, standard));
        }
    }

    /** Adds {@link OriginalKeys#ALL} to Jackson's reader of a record of one string, and leaves any other reader as it is. */
    static KeyDeserializer unwrapping(JavaType type, KeyDeserializer standard) {
        if (!RecordText.wrapsString(type.getRawClass()) || !(standard instanceof JDKKeyDeserializer)) {
            return standard;
        }
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) {
                Optional<String> wrapped = context.getAttribute(OriginalKeys.class) == OriginalKeys.ALL
                        ? RecordText.unwrap(type.getRawClass(), key)
                        : Optional.empty();
                return wrapped.flatMap(text -> RecordText.construct(type.getRawClass(), List.of(text)))
                        .filter(record -> record.toString().equals(key))
                        .orElseGet(() -> standard.deserializeKey(key, context));
            }
        };
    }
}
