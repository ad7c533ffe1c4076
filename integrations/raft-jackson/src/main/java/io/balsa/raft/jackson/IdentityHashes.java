package io.balsa.raft.jackson;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.util.ClassUtil;

/**
 * Finds the hash codes that differ between processes: those of enums and of objects without a {@code hashCode}, and those of the records
 * and collections that hold one. A {@code hashCode} that the application wrote counts as stable.
 */
final class IdentityHashes {

    /** @param components those of a record that may hold an identity hash */
    private record Hash(boolean isIdentity, boolean isOfJdk, List<Method> components) {}

    /** Not a {@code ClassValue}, through which the JDK's classes would keep this library loaded. */
    private static final Map<Class<?>, Hash> HASHES = new ConcurrentHashMap<>();

    private IdentityHashes() {}

    /** False if no value of the declared type has such a hash code. */
    static boolean arePossibleIn(Class<?> declared) {
        return arePossibleIn(declared, new HashSet<>());
    }

    private static boolean arePossibleIn(Class<?> declared, Set<Class<?>> seen) {
        if (declared.isPrimitive() || !seen.add(declared)) {
            return false;
        }
        if (declared.isRecord()) {
            return hashedComponents(declared).stream()
                    .anyMatch(component -> arePossibleIn(component.getReturnType(), seen));
        }
        return !Modifier.isFinal(declared.getModifiers()) || declared == Optional.class || hashOf(declared).isIdentity;
    }

    static boolean areInAny(Collection<?> elements) {
        for (Object element : elements) {
            if (areIn(element)) {
                return true;
            }
        }
        return false;
    }

    private static boolean areIn(@Nullable Object value) {
        if (value == null || value instanceof String) {
            return false;
        }
        Hash hash = hashOf(value.getClass());
        if (hash.isIdentity || hash.isOfJdk) {
            return hash.isIdentity || areInContentsOf(value);
        }
        for (Method component : hash.components) {
            try {
                if (areIn(component.invoke(value))) {
                    return true;
                }
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException("cannot read component " + component.getName(), e);
            }
        }
        return false;
    }

    private static boolean areInContentsOf(Object value) {
        if (value instanceof Collection<?> elements) {
            return areInAny(elements);
        }
        if (value instanceof Map<?, ?> map) {
            return areInAny(map.keySet()) || areInAny(map.values());
        }
        if (value instanceof Map.Entry<?, ?> entry) {
            return areIn(entry.getKey()) || areIn(entry.getValue());
        }
        return value instanceof Optional<?> optional && areIn(optional.orElse(null));
    }

    private static Hash hashOf(Class<?> type) {
        Hash hash = HASHES.get(type);
        if (hash == null) { // not computeIfAbsent, because the components' classes are looked up too
            Class<?> owner = hashCodeOf(type).getDeclaringClass();
            List<Method> components = hashedComponents(type).stream()
                    .filter(component -> arePossibleIn(component.getReturnType()) && open(component))
                    .toList();
            hash = new Hash(owner == Object.class || owner == Enum.class, RoundTrip.isOfJdk(owner), components);
            HASHES.put(type, hash);
        }
        return hash;
    }

    /** A named module is open to Jackson only, or not at all if the record has a serializer of its own. */
    private static boolean open(Method accessor) {
        try {
            ClassUtil.checkAndFixAccess(accessor, true);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /** Empty unless the compiler wrote the record's {@code hashCode}, which it makes final. */
    private static List<Method> hashedComponents(Class<?> type) {
        return type.isRecord() && Modifier.isFinal(hashCodeOf(type).getModifiers())
                ? Arrays.stream(type.getRecordComponents())
                        .map(RecordComponent::getAccessor)
                        .toList()
                : List.of();
    }

    private static Method hashCodeOf(Class<?> type) {
        try {
            return type.getMethod("hashCode");
        } catch (NoSuchMethodException e) {
            throw new AssertionError("Object declares it", e);
        }
    }
}
