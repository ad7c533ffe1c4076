package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.balsa.raft.typed.Page;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.Version;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.Deserializers;
import tools.jackson.databind.ser.Serializers;
import tools.jackson.databind.type.TypeFactory;

/** Maps each row of a {@link Page} to an object with a key and a value. Jackson would write the key as a name, which few types survive. */
final class Pages extends JacksonModule {

    private record Row<K, V>(K key, V value) {}

    private record Form<K, V>(List<Row<K, V>> rows, String cursor, boolean hasMore) {

        static <K, V> Form<K, V> of(Page<K, V> page) {
            List<Row<K, V>> rows = page.rows().stream()
                    .map(row -> new Row<>(row.getKey(), row.getValue()))
                    .toList();
            return new Form<>(rows, page.cursor(), page.hasMore());
        }

        Page<K, V> toPage() {
            return new Page<>(
                    rows.stream().map(row -> Map.entry(row.key, row.value)).toList(), cursor, hasMore);
        }
    }

    /** Without its types, a page would come back with maps for its values, and nothing checks a result. */
    static void requireTypes(JavaType type) {
        if (type.hasRawClass(Page.class) && type.containedTypeOrUnknown(0).isJavaLangObject()) {
            throw new IllegalArgumentException("a Page needs the types of its keys and values; declare it in a record,"
                    + " such as record Orders(Page<Long, Order> page), or pass a TypeReference");
        }
    }

    private static JavaType formOf(JavaType page, TypeFactory types) {
        return types.constructParametricType(
                Form.class, page.containedTypeOrUnknown(0), page.containedTypeOrUnknown(1));
    }

    @Override
    public void setupModule(SetupContext context) {
        context.addSerializers(new Writers());
        context.addDeserializers(new Readers());
    }

    private static final class Writers extends Serializers.Base {
        @Override
        public @Nullable ValueSerializer<?> findSerializer(
                SerializationConfig config, JavaType type, BeanDescription.Supplier bean, JsonFormat.Value format) {
            if (!type.hasRawClass(Page.class)) {
                return null;
            }
            JavaType form = formOf(type, config.getTypeFactory());
            return new ValueSerializer<Page<?, ?>>() {
                @Override
                public void serialize(Page<?, ?> page, JsonGenerator out, SerializationContext context) {
                    context.findRootValueSerializer(form).serialize(Form.of(page), out, context);
                }
            };
        }
    }

    private static final class Readers extends Deserializers.Base {
        @Override
        public @Nullable ValueDeserializer<?> findBeanDeserializer(
                JavaType type, DeserializationConfig config, BeanDescription.Supplier bean) {
            if (!type.hasRawClass(Page.class)) {
                return null;
            }
            requireTypes(type);
            JavaType form = formOf(type, config.getTypeFactory());
            return new ValueDeserializer<Page<?, ?>>() {
                @Override
                public Page<?, ?> deserialize(JsonParser in, DeserializationContext context) {
                    Form<?, ?> read = context.readValue(in, form);
                    if (read.rows == null
                            || read.rows.stream()
                                    .anyMatch(row -> row == null || row.key == null || row.value == null)) {
                        return context.reportInputMismatch(type, "a Page needs rows, each with a key and a value");
                    }
                    return read.toPage();
                }
            };
        }

        @Override
        public boolean hasDeserializerFor(DeserializationConfig config, Class<?> type) {
            return type == Page.class;
        }
    }

    @Override
    public String getModuleName() {
        return Pages.class.getName();
    }

    @Override
    public Version version() {
        return Version.unknownVersion();
    }
}
