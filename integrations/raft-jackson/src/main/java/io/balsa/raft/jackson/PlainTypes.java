package io.balsa.raft.jackson;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.OptBoolean;
import io.balsa.raft.jackson.RoundTrip.Likeness;
import java.io.Serializable;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Says which classes Jackson maps without any special treatment, so that they can have a {@link Shape}. */
final class PlainTypes {

    private static final List<String> MEANINGFUL_PACKAGES =
            List.of("tools.jackson.", "com.fasterxml.", "java.beans.", "kotlin.");

    /** Views such as a key set are missing, because Jackson loses their element type. */
    private static final Set<Class<?>> CONTAINERS = Set.copyOf(List.<Class<?>>of(
            ArrayList.class,
            LinkedList.class,
            List.of().getClass(),
            List.of(0).getClass(),
            Arrays.asList(0, 1).getClass(),
            Collections.emptyList().getClass(),
            Collections.singletonList(0).getClass(),
            Collections.unmodifiableList(new ArrayList<>()).getClass(),
            HashSet.class,
            LinkedHashSet.class,
            TreeSet.class,
            Set.of().getClass(),
            Set.of(0).getClass(),
            EnumSet.noneOf(Likeness.class).getClass(),
            Collections.emptySet().getClass(),
            Collections.singleton(0).getClass(),
            Collections.unmodifiableSet(new HashSet<>()).getClass(),
            HashMap.class,
            LinkedHashMap.class,
            TreeMap.class,
            Map.of().getClass(),
            Map.of(0, 0).getClass(),
            Collections.emptyMap().getClass(),
            Collections.singletonMap(0, 0).getClass(),
            Collections.unmodifiableMap(new HashMap<>()).getClass()));

    private PlainTypes() {}

    static boolean isPlainContainer(Object container) {
        return CONTAINERS.contains(container.getClass()) || container instanceof CommandSet;
    }

    /** Whether Jackson gives no meaning to an interface of this record, enum or interface, and its annotations at most rename. */
    static boolean isPlain(Class<?> type) {
        if (RoundTrip.isOfJdk(type)) {
            return type == Comparable.class || type == Serializable.class || type == DayOfWeek.class;
        }
        for (AnnotatedElement element : elementsOf(type)) {
            for (Annotation annotation : element.getAnnotations()) {
                if (!atMostRenames(annotation)) {
                    return false;
                }
            }
        }
        return !isMeaningful(type) && Arrays.stream(type.getInterfaces()).allMatch(PlainTypes::isPlain);
    }

    static boolean renamesFields(Class<?> type) {
        return Arrays.stream(type.getDeclaredFields()).anyMatch(field -> field.isAnnotationPresent(JsonProperty.class));
    }

    private static List<AnnotatedElement> elementsOf(Class<?> type) {
        List<Executable> executables = new ArrayList<>(List.of(type.getDeclaredMethods()));
        Collections.addAll(executables, type.getDeclaredConstructors());
        List<AnnotatedElement> elements = new ArrayList<>(executables);
        for (Executable executable : executables) {
            Collections.addAll(elements, executable.getParameters());
        }
        Collections.addAll(elements, type.getDeclaredFields());
        elements.add(type);
        return elements;
    }

    private static boolean atMostRenames(Annotation annotation) {
        if (annotation instanceof JsonProperty property) {
            return !property.required()
                    && property.isRequired() == OptBoolean.DEFAULT
                    && property.access() == JsonProperty.Access.AUTO;
        }
        Class<?> kind = annotation.annotationType();
        return kind == JsonTypeName.class
                || !(isMeaningful(kind) || kind.isAnnotationPresent(JacksonAnnotationsInside.class));
    }

    private static boolean isMeaningful(Class<?> type) {
        return MEANINGFUL_PACKAGES.stream().anyMatch(type.getName()::startsWith);
    }
}
