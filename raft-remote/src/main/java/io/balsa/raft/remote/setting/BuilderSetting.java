package io.balsa.raft.remote.setting;

import io.balsa.raft.text.Durations;
import io.balsa.raft.text.Numbers;
import io.balsa.raft.text.Sizes;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A builder's method that takes one duration, size, number, switch or constant, which it reads from text. Every program that takes settings by
 * name uses this class, so that names and values have the same spellings everywhere (ADR 215).
 */
public record BuilderSetting(Method setter) {

    private static final Pattern SIZE = Pattern.compile("(?i)bytes|memory");

    private static final Map<Class<?>, Function<String, Object>> PARSERS = Map.of(
            Duration.class, Durations::parse,
            long.class, Numbers::parseLong,
            int.class, Numbers::parseInt,
            double.class, BuilderSetting::parseDouble,
            boolean.class, BuilderSetting::parseSwitch);

    /** Finds a setting. Case, hyphens, underscores and dots in the name are ignored. */
    public static Optional<BuilderSetting> find(Object builder, String name) {
        return all(builder)
                .filter(setting -> isSame(setting.setter.getName(), name))
                .findFirst();
    }

    /** The sorted names of the builder's settings, such as {@code election-timeout}. */
    public static List<String> names(Object builder) {
        return all(builder)
                .map(setting ->
                        setting.setter.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT))
                .sorted()
                .toList();
    }

    /**
     * Calls the builder's method.
     *
     * @throws IllegalArgumentException if the text is malformed, or the builder refuses its value
     */
    public void set(Object builder, String text) {
        Class<?> type = setter.getParameterTypes()[0];
        Function<String, Object> parser = PARSERS.getOrDefault(type, name -> parseConstant(type, name));
        String value = SIZE.matcher(setter.getName()).find() ? bytesOf(text, type) : text.strip();
        try {
            setter.invoke(builder, parser.apply(value));
        } catch (InvocationTargetException e) {
            throw new IllegalArgumentException(e.getTargetException().getMessage(), e.getTargetException());
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("the builder is not public", e);
        }
    }

    private static Stream<BuilderSetting> all(Object builder) {
        return Stream.of(builder.getClass().getMethods())
                .filter(BuilderSetting::isSetter)
                .map(BuilderSetting::new);
    }

    private static boolean isSetter(Method method) {
        if (method.getParameterCount() != 1 || method.getReturnType() != method.getDeclaringClass()) {
            return false;
        }
        Class<?> type = method.getParameterTypes()[0];
        return PARSERS.containsKey(type) || type.isEnum();
    }

    private static String bytesOf(String size, Class<?> type) {
        long bytes = Sizes.parse(size);
        if (type == int.class && bytes > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("'" + size + "' is more than " + Integer.MAX_VALUE);
        }
        return Long.toString(bytes);
    }

    private static double parseDouble(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + text + "' is not a number such as 0.05", e);
        }
    }

    static boolean parseSwitch(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1" -> true;
            case "false", "no", "off", "0" -> false;
            default -> throw new IllegalArgumentException("'" + text + "' is not true or false");
        };
    }

    private static Object parseConstant(Class<?> type, String text) {
        List<Object> constants = List.of((Object[]) type.getEnumConstants());
        return constants.stream()
                .filter(constant -> isSame(((Enum<?>) constant).name(), text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is not one of " + constants));
    }

    private static boolean isSame(String name, String spelling) {
        return name.replace("_", "").equalsIgnoreCase(spelling.replaceAll("[-_.\\s]", ""));
    }
}
