package io.balsa.raft.jackson;

import java.util.Arrays;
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

/** Reads map keys that {@link KeyWriters} wrote as JSON, for the types that Jackson has no other way to read. */
final class KeyReaders extends JacksonModule implements KeyDeserializers {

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
                try (JsonParser nested = context.createParser(key)) {
                    nested.nextToken();
                    return context.readValue(nested, type);
                }
            }
        };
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
    }

    @Override
    public String getModuleName() {
        return KeyReaders.class.getName();
    }

    @Override
    public Version version() {
        return Version.unknownVersion();
    }
}
