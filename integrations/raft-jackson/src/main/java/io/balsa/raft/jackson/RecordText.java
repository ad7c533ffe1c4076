package io.balsa.raft.jackson;

import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.util.ClassUtil;

/**
 * Parses a record's {@code toString}, as in {@code Seat[row=3, number=14]}, which the first codec wrote for map keys. That text escapes
 * nothing, so every way to split it is tried, and a text with two readings has none.
 */
final class RecordText {

    /** Bounds the work on strings that are full of separators. */
    private static final int MAX_STEPS = 1000;

    private final ObjectMapper scalars = Mappers.VALUES.original();
    private int steps;

    private RecordText() {}

    /** The only value of this record or sealed type that has the text, if its components are scalars or such types. */
    static Optional<Object> parse(JavaType type, String text) {
        RecordText parser = new RecordText();
        List<@Nullable Object> readings = parser.readings(type, text);
        return readings.size() == 1 && parser.steps <= MAX_STEPS
                ? Optional.ofNullable(readings.getFirst())
                : Optional.empty();
    }

    /** Whether the type is a record of one string. */
    static boolean wrapsString(Class<?> type) {
        RecordComponent[] components = type.getRecordComponents();
        return components != null && components.length == 1 && components[0].getType() == String.class;
    }

    /** The string inside the text of a record of one string, if the text has that form. */
    static Optional<String> unwrap(Class<?> type, String text) {
        String prefix = type.getSimpleName() + "[" + type.getRecordComponents()[0].getName() + "=";
        return text.startsWith(prefix) && text.endsWith("]")
                ? Optional.of(text.substring(prefix.length(), text.length() - 1))
                : Optional.empty();
    }

    private List<@Nullable Object> readings(JavaType type, String text) {
        List<@Nullable Object> found = new ArrayList<>();
        Class<?> raw = type.getRawClass();
        if (++steps > MAX_STEPS) {
            return found;
        }
        if (raw.isRecord()) {
            String name = raw.getSimpleName() + "[";
            if (text.startsWith(name) && text.endsWith("]")) {
                addRecords(type, text.substring(name.length(), text.length() - 1), List.of(), found);
            }
        } else if (raw.isEnum()) {
            Arrays.stream(raw.getEnumConstants())
                    .filter(constant -> constant.toString().equals(text))
                    .forEach(found::add);
        } else if (SealedTypes.isHierarchy(raw)) {
            for (Class<?> permitted : raw.getPermittedSubclasses()) {
                found.addAll(readings(scalars.getTypeFactory().constructSpecializedType(type, permitted), text));
            }
        } else {
            scalar(type, text).ifPresent(found::add);
        }
        return found;
    }

    /** Adds the records that start with the {@code parsed} components, and whose other components are in {@code rest}. */
    private void addRecords(JavaType type, String rest, List<@Nullable Object> parsed, List<@Nullable Object> found) {
        RecordComponent[] components = type.getRawClass().getRecordComponents();
        int position = parsed.size();
        if (position == components.length) {
            if (rest.isEmpty()) {
                construct(type.getRawClass(), parsed).ifPresent(found::add);
            }
            return;
        }
        String label = label(components, position);
        if (!rest.startsWith(label)) {
            return;
        }
        JavaType component =
                scalars.getTypeFactory().resolveMemberType(components[position].getGenericType(), type.getBindings());
        boolean isLast = position + 1 == components.length;
        int end = isLast ? rest.length() : rest.indexOf(label(components, position + 1), label.length());
        while (end >= 0 && steps <= MAX_STEPS) {
            String text = rest.substring(label.length(), end);
            List<@Nullable Object> values = readings(component, text);
            if (text.equals("null") && !component.isPrimitive()) {
                values.add(null);
            }
            for (Object value : values) {
                List<@Nullable Object> longer = new ArrayList<>(parsed);
                longer.add(value);
                addRecords(type, rest.substring(end), longer, found);
            }
            end = isLast ? -1 : rest.indexOf(label(components, position + 1), end + 1);
        }
    }

    private static String label(RecordComponent[] components, int position) {
        return (position == 0 ? "" : ", ") + components[position].getName() + "=";
    }

    /** The text of an {@code Object} does not show its class. That of a floating-point number depends on the JDK. */
    private Optional<Object> scalar(JavaType type, String text) {
        if (type.isJavaLangObject() || type.isContainerType() || type.isReferenceType()) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(scalars.readerFor(type)
                            .<Object>readValue(scalars.getNodeFactory().stringNode(text)))
                    .filter(value -> (value instanceof Double || value instanceof Float)
                            ? !text.equals("null")
                            : value.toString().equals(text));
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    static Optional<Object> construct(Class<?> type, List<? extends @Nullable Object> components) {
        try {
            Constructor<?> canonical = type.getDeclaredConstructor(Arrays.stream(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new));
            ClassUtil.checkAndFixAccess(canonical, true); // a named module is open to Jackson only
            return Optional.of(canonical.newInstance(components.toArray()));
        } catch (ReflectiveOperationException _) { // the constructor refuses this reading
            return Optional.empty();
        }
    }
}
