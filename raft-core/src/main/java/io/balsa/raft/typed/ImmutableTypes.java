package io.balsa.raft.typed;

import java.time.Instant;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** The types whose objects can be shared instead of being decoded again: simple values, and records of them. Thread-safe. */
final class ImmutableTypes {

    private static final Set<Class<?>> SIMPLE =
            Set.of(String.class, Long.class, Integer.class, Boolean.class, UUID.class, Instant.class, Key.class);

    private static final ClassValue<Boolean> VERDICTS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return isSimple(type)
                    || (type.isRecord()
                            && Stream.of(type.getRecordComponents()).allMatch(part -> isSimple(part.getType())));
        }
    };

    private ImmutableTypes() {}

    private static boolean isSimple(Class<?> type) {
        return type.isPrimitive() || type.isEnum() || SIMPLE.contains(type);
    }

    static boolean has(Object value) {
        return VERDICTS.get(value.getClass());
    }
}
