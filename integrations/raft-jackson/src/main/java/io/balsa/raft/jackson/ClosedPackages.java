package io.balsa.raft.jackson;

import java.lang.reflect.InaccessibleObjectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.ValueInstantiationException;

/** Explains the failures of a named module that has not opened a package to Jackson. */
final class ClosedPackages {

    private static final Module JACKSON = ObjectMapper.class.getModule();

    private ClosedPackages() {}

    /** The line that the module's descriptor lacks, as the start of a message; empty for any other failure. */
    static String remedy(JacksonException failure, Class<?> root) {
        String target = JACKSON.isNamed() ? " to " + JACKSON.getName() : "";
        return closedClass(failure, root)
                .map(type -> "add \"opens " + type.getPackageName() + target + ";\" to the module-info.java of "
                        + type.getModule().getName() + ": ")
                .orElse("");
    }

    private static Optional<Class<?>> closedClass(JacksonException failure, Class<?> root) {
        if (!isDeniedAccess(failure)) {
            return Optional.empty();
        }
        for (Class<?> suspect : suspects(failure, root)) {
            for (Class<?> type = suspect; type != null; type = type.getSuperclass()) {
                if (!RoundTrip.isOfJdk(type) && !type.getModule().isOpen(type.getPackageName(), JACKSON)) {
                    return Optional.of(type);
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isDeniedAccess(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof IllegalAccessException || cause instanceof InaccessibleObjectException) {
                return true;
            }
        }
        return false;
    }

    /** The innermost first. */
    private static List<Class<?>> suspects(JacksonException failure, Class<?> root) {
        List<Class<?>> suspects = new ArrayList<>(List.of(root));
        for (JacksonException.Reference step : failure.getPath()) {
            Object from = step.from();
            if (from != null) {
                suspects.add(0, from instanceof Class<?> type ? type : from.getClass());
            }
        }
        switch (failure) {
            case InvalidDefinitionException invalid
            when invalid.getType() != null -> suspects.add(0, invalid.getType().getRawClass());
            case ValueInstantiationException failed
            when failed.getType() != null -> suspects.add(0, failed.getType().getRawClass());
            case MismatchedInputException mismatch
            when mismatch.getTargetType() != null -> suspects.add(0, mismatch.getTargetType());
            default -> {}
        }
        return suspects;
    }
}
