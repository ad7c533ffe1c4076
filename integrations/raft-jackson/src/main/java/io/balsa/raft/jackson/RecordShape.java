package io.balsa.raft.jackson;

import io.balsa.raft.jackson.RoundTrip.Likeness;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.SerializableString;

/** A record whose properties come in the order in which Jackson writes them. Its constructor may change or refuse any of them. */
final class RecordShape extends Shape {

    /**
     * One property.
     *
     * @param member what Jackson writes: the field, or the accessor if that is annotated
     * @param index its place among the constructor's parameters
     */
    record Component(SerializableString name, Member member, int index, Shape shape, boolean allowsNull) {

        @Nullable
        Object valueIn(Object record) throws ReflectiveOperationException {
            return member instanceof Field field ? field.get(record) : ((Method) member).invoke(record);
        }

        void pass(@Nullable Object argument, @Nullable Object[] arguments) {
            require(argument != null || allowsNull);
            arguments[index] = argument;
        }
    }

    private final Class<?> type;
    private final Constructor<?> constructor;
    private final Component[] components;
    private final boolean isImmutable;

    RecordShape(Constructor<?> constructor, List<Component> components) {
        type = constructor.getDeclaringClass();
        this.constructor = constructor;
        this.components = components.toArray(new Component[0]);
        isImmutable = components.stream().allMatch(component -> component.shape.isImmutable());
    }

    @Override
    boolean isImmutable() {
        return isImmutable;
    }

    @Override
    Object read(JsonParser in) throws ReflectiveOperationException {
        require(in.currentToken() == JsonToken.START_OBJECT);
        return readProperties(in);
    }

    /** Reads the rest of an object, from the token after the current one. */
    Object readProperties(JsonParser in) throws ReflectiveOperationException {
        @Nullable Object[] arguments = new Object[components.length];
        boolean isConsumed = true; // or else the current token follows a missing component
        for (Component component : components) {
            isConsumed = isConsumed
                    ? in.nextName(component.name)
                    : in.currentToken() == JsonToken.PROPERTY_NAME
                            && component.name.getValue().equals(in.currentName());
            if (isConsumed) {
                in.nextToken();
            }
            component.pass(isConsumed ? component.shape.readNullable(in) : component.shape.absent(), arguments);
        }
        require((isConsumed ? in.nextToken() : in.currentToken()) == JsonToken.END_OBJECT);
        return constructor.newInstance(arguments);
    }

    @Override
    Object copy(Object value) throws ReflectiveOperationException {
        require(value.getClass() == type);
        @Nullable Object[] arguments = new Object[components.length];
        for (Component component : components) {
            component.pass(component.shape.copyNullable(component.valueIn(value)), arguments);
        }
        return constructor.newInstance(arguments);
    }

    @Override
    void compare(Object value, Object copy, Likeness likeness) throws ReflectiveOperationException {
        require(value.getClass() == type && copy.getClass() == type);
        for (Component component : components) {
            component.shape.compareNullable(component.valueIn(value), component.valueIn(copy), likeness);
        }
    }
}
