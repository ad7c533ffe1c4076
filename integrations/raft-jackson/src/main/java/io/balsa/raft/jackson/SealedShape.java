package io.balsa.raft.jackson;

import io.balsa.raft.jackson.RoundTrip.Likeness;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.SerializableString;
import tools.jackson.core.io.SerializedString;

/** The plain records of a sealed interface. Its other classes are unusual, and do not slow these. */
final class SealedShape extends Shape {

    static final SerializableString TYPE_PROPERTY = new SerializedString("@type");

    /** A permitted record. Like Jackson, the shortcut inspects it only when it first occurs. */
    record Subtype(String name, Class<?> type, Lazy<Optional<RecordShape>> shape) {}

    private final Map<String, Subtype> byName = new HashMap<>();
    private final Map<Class<?>, Subtype> byClass = new HashMap<>();

    SealedShape(List<Subtype> subtypes) {
        for (Subtype subtype : subtypes) {
            byName.put(subtype.name, subtype);
            byClass.put(subtype.type, subtype);
        }
    }

    @Override
    Object read(JsonParser in) throws ReflectiveOperationException {
        require(in.currentToken() == JsonToken.START_OBJECT && in.nextName(TYPE_PROPERTY));
        return shapeOf(byName.get(in.nextStringValue())).readProperties(in);
    }

    @Override
    Object copy(Object value) throws ReflectiveOperationException {
        return shapeOf(byClass.get(value.getClass())).copy(value);
    }

    @Override
    void compare(Object value, Object copy, Likeness likeness) throws ReflectiveOperationException {
        shapeOf(byClass.get(value.getClass())).compare(value, copy, likeness);
    }

    private static RecordShape shapeOf(@Nullable Subtype subtype) {
        return present(present(subtype).shape.get().orElse(null));
    }
}
