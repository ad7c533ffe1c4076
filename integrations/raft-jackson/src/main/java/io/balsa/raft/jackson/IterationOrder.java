package io.balsa.raft.jackson;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/** What decides the order of a set's elements or a map's keys. */
enum IterationOrder {
    /** The application, or a class that is not the JDK's. */
    DEFINED,
    /** The hash codes, and the history of the table. */
    HASHED,
    /** The process, as for {@link Set#of}. */
    RANDOM;

    static IterationOrder of(Map<?, ?> map) {
        if (map instanceof SortedMap || map instanceof EnumMap) {
            return DEFINED;
        }
        if (isImmutable(map.getClass().getName())) {
            return RANDOM;
        }
        return isOfJdk(map.getClass(), "entrySet") ? of(map.keySet()) : DEFINED;
    }

    static IterationOrder of(Set<?> set) {
        if (set instanceof SortedSet || set instanceof EnumSet) {
            return DEFINED;
        }
        if (isImmutable(set.getClass().getName())) {
            return RANDOM;
        }
        return isOfJdk(set.getClass(), "iterator") ? ofView(set) : DEFINED;
    }

    /** A view or wrapper, such as an unmodifiable set, hands out the spliterator of the collection behind it. */
    private static IterationOrder ofView(Set<?> set) {
        Spliterator<?> spliterator = set.spliterator();
        if (spliterator.hasCharacteristics(Spliterator.ORDERED)) {
            return DEFINED;
        }
        return switch (spliterator.getClass().getName()) {
            case "java.util.HashMap$KeySpliterator",
                    "java.util.WeakHashMap$KeySpliterator",
                    "java.util.concurrent.ConcurrentHashMap$KeySpliterator" -> HASHED;
            case "java.util.IdentityHashMap$KeySpliterator" -> RANDOM;
            default -> new Probe().orderOf(set);
        };
    }

    private static boolean isImmutable(String className) {
        return className.startsWith("java.util.ImmutableCollections$");
    }

    /** Whether the class inherits this method from the JDK. */
    private static boolean isOfJdk(Class<?> type, String method) {
        try {
            return RoundTrip.isOfJdk(type)
                    || RoundTrip.isOfJdk(type.getMethod(method).getDeclaringClass());
        } catch (NoSuchMethodException e) {
            throw new AssertionError("the interface declares it", e);
        }
    }

    /** {@link Set#of} has no spliterator of its own. Behind a wrapper, it shows only as the class that examines a looked-up element. */
    private static final class Probe {

        private IterationOrder order = DEFINED;
        private boolean isExamined;

        IterationOrder orderOf(Set<?> set) {
            try {
                var _ = set.contains(this);
                return order;
            } catch (RuntimeException _) { // an application's set may refuse an element of another class
                return DEFINED;
            }
        }

        @Override
        public boolean equals(@Nullable Object other) {
            noteCaller();
            return this == other;
        }

        @Override
        public int hashCode() {
            noteCaller();
            return 0;
        }

        /** An application's set between the wrapper and the caller may have an order of its own. */
        private void noteCaller() {
            if (isExamined) {
                return;
            }
            isExamined = true;
            List<String> callers = StackWalker.getInstance()
                    .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                            .dropWhile(Probe.class.getName()::equals)
                            .takeWhile(name -> !name.equals(Probe.class.getName()))
                            .toList());
            if (callers.stream().allMatch(name -> name.startsWith("java.util."))) {
                if (callers.stream().anyMatch(IterationOrder::isImmutable)) {
                    order = RANDOM;
                } else if (callers.contains("java.util.Hashtable")) {
                    order = HASHED;
                }
            }
        }
    }
}
