package io.balsa.raft.jackson;

import io.balsa.raft.jackson.RoundTrip.Likeness;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;

/** A map whose keys have the same text in every format. */
final class MapShape extends Shape {

    /** The parser's limit on names decides about a longer key. */
    static final int MAX_KEY_LENGTH = 1000;

    static final Set<Class<?>> KEYS = Set.of(String.class, Long.class, Integer.class, UUID.class);

    private final Class<?> declared;
    private final Class<?> keyClass;
    private final Supplier<Map<Object, @Nullable Object>> factory;
    private final KeyDeserializer keys;
    private final Shape values;
    private final Shapes.Order order;

    /** @param decoded the class that Jackson chooses for the type */
    MapShape(JavaType type, Class<?> decoded, KeyDeserializer keys, Shape values, Shapes.Order order) {
        declared = type.getRawClass();
        keyClass = type.getKeyType().getRawClass();
        factory = factoryOf(decoded);
        this.keys = keys;
        this.values = values;
        this.order = order;
    }

    private static Supplier<Map<Object, @Nullable Object>> factoryOf(Class<?> type) {
        if (type == LinkedHashMap.class) {
            return LinkedHashMap::new;
        }
        if (type == HashMap.class) {
            return HashMap::new;
        }
        require(type == TreeMap.class);
        return TreeMap::new;
    }

    @Override
    Object read(JsonParser in) throws ReflectiveOperationException {
        require(in.currentToken() == JsonToken.START_OBJECT);
        Map<Object, @Nullable Object> map = factory.get();
        for (String name = in.nextName(); name != null; name = in.nextName()) {
            Object key = present(keys.deserializeKey(name, contextOf(in)));
            in.nextToken();
            require(map.put(key, values.readNullable(in)) == null);
        }
        return map;
    }

    @Override
    Object copy(Object value) throws ReflectiveOperationException {
        Map<?, ?> map = plain(value);
        require(declared.isInstance(map) && order.keeps(map.size()));
        Map<Object, @Nullable Object> copy = factory.get();
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            copy.put(keyOf(entry), values.copyNullable(entry.getValue()));
        }
        return copy;
    }

    @Override
    void compare(Object value, Object copy, Likeness likeness) throws ReflectiveOperationException {
        Map<?, ?> map = plain(value);
        Map<?, ?> copied = plain(copy);
        require(map.size() == copied.size());
        require(likeness == Likeness.MESSAGE
                || ContainerSettings.lost(map, copied).isEmpty());
        Iterator<? extends Map.Entry<?, ?>> inOrder = copied.entrySet().iterator();
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            Object key = keyOf(entry);
            Map.Entry<?, ?> next = inOrder.next();
            Object other = key.equals(next.getKey()) ? next.getValue() : present(copied.get(key));
            values.compareNullable(entry.getValue(), other, likeness);
        }
    }

    private Object keyOf(Map.Entry<?, ?> entry) {
        Object key = present(entry.getKey());
        require(key.getClass() == keyClass && !(key instanceof String text && text.length() > MAX_KEY_LENGTH));
        return key;
    }

    private static Map<?, ?> plain(Object value) {
        require(PlainTypes.isPlainContainer(value));
        return (Map<?, ?>) value;
    }
}
