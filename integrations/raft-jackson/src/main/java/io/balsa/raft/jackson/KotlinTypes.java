package io.balsa.raft.jackson;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.MismatchedInputException;

/**
 * Recognizes the Kotlin classes that plain Jackson cannot restore. Jackson's Kotlin module is never registered automatically, because
 * decoding would then depend on each node's class path.
 */
final class KotlinTypes {

    static final String SINGLETON =
            "a singleton whose decoded copy does not equal it; declare it as a Kotlin data object, a record or an enum";

    private KotlinTypes() {}

    static boolean isKotlin(Class<?> type) {
        return Arrays.stream(type.getDeclaredAnnotations())
                .anyMatch(annotation -> annotation.annotationType().getName().equals("kotlin.Metadata"));
    }

    /** The field that holds the only instance, if the class has the shape of a Kotlin {@code object}. */
    static Optional<Field> instanceField(Class<?> type) {
        return Arrays.stream(type.getDeclaredFields())
                .filter(field -> field.getName().equals("INSTANCE") && field.getType() == type)
                .filter(field -> Modifier.isStatic(field.getModifiers()))
                .filter(_ -> Arrays.stream(type.getDeclaredConstructors())
                        .allMatch(constructor -> Modifier.isPrivate(constructor.getModifiers())))
                .findFirst();
    }

    /** Whether the value has the shape of a Kotlin {@code object}, and decoding made an unequal second instance. */
    static boolean isCopiedSingleton(Object value, @Nullable Object copy) {
        return !(value instanceof Record) && instanceField(value.getClass()).isPresent() && !value.equals(copy);
    }

    /** Jackson's message, after the remedy if it found no constructor for a Kotlin class. */
    static String explain(JacksonException failure) {
        String message = String.valueOf(failure.getOriginalMessage());
        Class<?> type = null;
        if (failure instanceof InvalidDefinitionException invalid && invalid.getType() != null) {
            type = invalid.getType().getRawClass();
        } else if (failure instanceof MismatchedInputException mismatch) {
            type = mismatch.getTargetType();
        }
        return type != null && isKotlin(type) && message.contains("property-based Creator")
                ? "declare the Kotlin class " + type.getName() + " as a @JvmRecord data class: " + message
                : message;
    }
}
