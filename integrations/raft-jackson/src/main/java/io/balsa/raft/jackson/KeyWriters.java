package io.balsa.raft.jackson;

import io.balsa.raft.internal.shared.call.Call;
import java.io.StringWriter;
import java.util.Iterator;
import java.util.Objects;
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
 * for {@link KeyReaders}. A writer's attribute can select another {@link Style}.
 */
final class KeyWriters extends ValueSerializerModifier {

    private static final long serialVersionUID = 1L;

    /** Distinguishes a canonical record key from the bare string or {@code toString} text of the other formats. */
    static final String JSON_MARK = "@json:";

    /** A writer's attribute. */
    interface Listener {
        /** A key is written as its {@code toString}, where the stable format has another text. */
        void keptOriginalText(Class<?> key);
    }

    /** Which keys get their stable text. The others keep their {@code toString}. */
    enum Style {
        /** None, as in the first codec. */
        ORIGINAL,
        /** Keys whose {@code toString} could not be read back. */
        READABLE,
        /** All but numbers. */
        RECORDS,
        /** All but a record of one string that a reader of the original format would unwrap. */
        UNAMBIGUOUS,
        /** All. */
        STABLE,
        /** All, and each record or sealed type as marked JSON. No attribute overrides this style. */
        CANONICAL;

        /** The style of a snapshot that this thread writes. */
        static Style ofSnapshot() {
            return Call.current().format().isStable() ? STABLE : UNAMBIGUOUS;
        }
    }

    private final Style usual;

    KeyWriters(Style usual) {
        this.usual = usual;
    }

    @Override
    public ValueSerializer<?> modifyKeySerializer(
            SerializationConfig config, JavaType type, BeanDescription.Supplier bean, ValueSerializer<?> standard) {
        boolean replaced = type.hasRawClass(Double.class)
                || type.hasRawClass(Float.class)
                || RecordText.wrapsString(type.getRawClass())
                || (KeyReaders.isStructured(type)
                        && (usual == Style.CANONICAL || !KeyReaders.isCreatedFromString(bean.get())));
        return replaced && standard instanceof JDKKeySerializers.Default ? new KeyWriter(type, usual) : standard;
    }

    private static final class KeyWriter extends ValueSerializer<Object> {

        private final JavaType type;
        private final Style usual;
        private final boolean wrapsString;

        KeyWriter(JavaType type, Style usual) {
            this.type = type;
            this.usual = usual;
            wrapsString = RecordText.wrapsString(type.getRawClass());
        }

        @Override
        public void serialize(Object key, JsonGenerator out, SerializationContext context) {
            if (usual == Style.CANONICAL) {
                out.writeName(isNumber(key) ? textOf(key, context) : JSON_MARK + jsonOf(key, context));
                return;
            }
            Style style = (Style) Objects.requireNonNullElse(context.getAttribute(Style.class), usual);
            boolean keepsOwnText = keepsOwnText(key, style);
            String text = keepsOwnText ? key.toString() : textOf(key, context);
            if (keepsOwnText
                    && context.getAttribute(Listener.class) instanceof Listener listener
                    && (isNumber(key) ? !text.equals(textOf(key, context)) : isGenerated(text, key))) {
                listener.keptOriginalText(key.getClass());
            }
            if (wrapsString
                    && (text.equals("null") || text.endsWith("=null]"))
                    && RoundTrip.propertiesOf(context, key.getClass()).stream()
                            .anyMatch(component -> RoundTrip.valueOf(component, key) == null)) {
                Losses.report(
                        context,
                        "a map key is a " + key.getClass().getName() + " of null, which comes back as \"null\"");
            }
            out.writeName(text);
        }

        private boolean keepsOwnText(Object key, Style style) {
            return switch (style) {
                case ORIGINAL -> true;
                case READABLE ->
                    isNumber(key)
                            || wrapsString
                            || RecordText.parse(type, key.toString())
                                    .filter(key::equals)
                                    .isPresent();
                case RECORDS -> isNumber(key);
                case UNAMBIGUOUS ->
                    wrapsString
                            && RecordText.unwrap(key.getClass(), key.toString())
                                    .flatMap(text -> RecordText.unwrap(key.getClass(), text))
                                    .isPresent();
                case STABLE, CANONICAL -> false;
            };
        }

        private static boolean isNumber(Object key) {
            return key instanceof Double || key instanceof Float;
        }

        private String textOf(Object key, SerializationContext context) {
            if (key instanceof Double number) {
                return NumberOutput.toString(number.doubleValue(), true);
            }
            if (key instanceof Float number) {
                return NumberOutput.toString(number.floatValue(), true);
            }
            String own = key.toString();
            if (!isGenerated(own, key)) {
                return own; // the application's format, for which it may have a parser
            }
            Iterator<PropertyWriter> properties = serializerOf(key, context).properties();
            if (wrapsString && properties.hasNext() && properties.next() instanceof BeanPropertyWriter component) {
                return String.valueOf(RoundTrip.valueOf(component, key));
            }
            return jsonOf(key, context);
        }

        private static boolean isGenerated(String text, Object key) {
            return key instanceof Enum || text.startsWith(key.getClass().getSimpleName() + "[");
        }

        private ValueSerializer<Object> serializerOf(Object key, SerializationContext context) {
            return context.findValueSerializer(context.constructSpecializedType(type, key.getClass()));
        }

        private String jsonOf(Object key, SerializationContext context) {
            ValueSerializer<Object> serializer = serializerOf(key, context);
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
