package io.balsa.raft.spring;

import io.balsa.raft.text.Durations;
import io.balsa.raft.text.Numbers;
import io.balsa.raft.text.Sizes;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.boot.convert.ApplicationConversionService;

/** Applies properties to the builder methods of the same name, so that the starter repeats no setting or default. */
record BuilderSettings(Variables variables) {

    /** Spring lists the settings by precedence, so of several spellings of one setting the first wins. */
    <B> B apply(String prefix, Map<String, String> settings, B builder) {
        Set<Method> called = new HashSet<>();
        List<Method> setters = Stream.of(builder.getClass().getMethods())
                .filter(BuilderSettings::isSetter)
                .toList();
        settings.forEach((name, text) -> {
            String property = prefix + "." + name;
            if (!variables.isServiceLink(property)) {
                Method setter = find(setters, name, property);
                if (called.add(setter)) {
                    call(setter, builder, text, property);
                }
            }
        });
        return builder;
    }

    private static Method find(List<Method> setters, String name, String property) {
        return setters.stream()
                .filter(method -> method.getName().equalsIgnoreCase(name.replaceAll("[-_.]", "")))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(property + " is unknown; use one of "
                        + setters.stream()
                                .map(BuilderSettings::propertyName)
                                .sorted()
                                .toList()));
    }

    private static void call(Method setter, Object builder, String text, String property) {
        try {
            setter.invoke(builder, parse(setter, text.strip()));
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw RaftProperties.invalid(property, e);
        }
    }

    private static boolean isSetter(Method method) {
        if (method.getParameterCount() != 1 || method.getReturnType() != method.getDeclaringClass()) {
            return false;
        }
        Class<?> type = method.getParameterTypes()[0];
        return type.isPrimitive() || type.isEnum() || type == Duration.class;
    }

    private static Object parse(Method setter, String text) {
        Class<?> type = setter.getParameterTypes()[0];
        Object value = text;
        if (type == Duration.class) {
            value = Durations.parse(text);
        } else if (type == long.class || type == int.class) {
            value = propertyName(setter).matches(".*(bytes|budget).*") ? Sizes.parse(text) : Numbers.parseLong(text);
        }
        return Objects.requireNonNull(
                ApplicationConversionService.getSharedInstance().convert(value, type), "it is empty");
    }

    private static String propertyName(Method setter) {
        return setter.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
    }
}
