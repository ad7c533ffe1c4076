package io.balsa.raft.jackson;

import java.io.StringWriter;
import java.lang.reflect.RecordComponent;
import java.util.Iterator;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.io.NumberOutput;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.PropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.JDKKeySerializers;

/**
 * Writes the map keys for which Jackson would call a {@code toString} that cannot be parsed or that depends on the JDK. A record
 * of one string becomes that string, which Jackson passes to its constructor. Other records and sealed types become their JSON,
 * for {@link KeyReaders}.
 */
final class KeyWriters extends ValueSerializerModifier {

    private static final long serialVersionUID = 1L;

    @Override
    public ValueSerializer<?> modifyKeySerializer(
            SerializationConfig config, JavaType type, BeanDescription.Supplier bean, ValueSerializer<?> standard) {
        boolean replaced = type.hasRawClass(Double.class)
                || type.hasRawClass(Float.class)
                || wrapsString(type)
                || (KeyReaders.isStructured(type) && !KeyReaders.isCreatedFromString(bean.get()));
        return replaced && standard instanceof JDKKeySerializers.Default ? new KeyWriter(type) : standard;
    }

    private static boolean wrapsString(JavaType type) {
        RecordComponent[] components = type.getRawClass().getRecordComponents();
        return components != null && components.length == 1 && components[0].getType() == String.class;
    }

    private static final class KeyWriter extends ValueSerializer<Object> {

        private final JavaType type;
        private final boolean wrapsString;

        KeyWriter(JavaType type) {
            this.type = type;
            wrapsString = wrapsString(type);
        }

        @Override
        public void serialize(Object key, JsonGenerator out, SerializationContext context) {
            out.writeName(textOf(key, context));
        }

        private String textOf(Object key, SerializationContext context) {
            if (key instanceof Double number) {
                return NumberOutput.toString(number.doubleValue(), true);
            }
            if (key instanceof Float number) {
                return NumberOutput.toString(number.floatValue(), true);
            }
            String own = key.toString();
            if (!(key instanceof Enum) && !own.startsWith(key.getClass().getSimpleName() + "[")) {
                return own; // the application's format, for which it may have a parser
            }
            ValueSerializer<Object> serializer =
                    context.findValueSerializer(context.constructSpecializedType(type, key.getClass()));
            Iterator<PropertyWriter> properties = serializer.properties();
            if (wrapsString && properties.hasNext() && properties.next() instanceof BeanPropertyWriter component) {
                return String.valueOf(RoundTrip.valueOf(component, key));
            }
            StringWriter json = new StringWriter();
            try (JsonGenerator nested = context.createGenerator(json)) {
                TypeSerializer typeId = context.findTypeSerializer(type);
                if (typeId == null) {
                    serializer.serialize(key, nested, context);
                } else {
                    serializer.serializeWithType(key, nested, context, typeId);
                }
            }
            return json.toString();
        }
    }
}
