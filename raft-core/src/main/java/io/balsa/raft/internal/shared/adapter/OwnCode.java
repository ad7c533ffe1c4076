package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.internal.shared.adapter.ClassCode.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The code of an application's own classes around one of them, which is read as it is needed. Not thread-safe. */
final class OwnCode {

    /** By name, because their package depends on this one. */
    private static final Set<String> TYPED_BASES =
            Set.of("io.balsa.raft.typed.TypedStateMachine", "io.balsa.raft.typed.TimedTypedStateMachine");

    private final Class<?> root;
    private final String domain;
    private final Map<Class<?>, Optional<ClassCode>> classes = new LinkedHashMap<>();
    private final Map<String, List<MethodCode>> bySignature =
            new HashMap<>(); // without constructors and static initializers

    OwnCode(Class<?> root) {
        this.root = root;
        domain = domainOf(root);
    }

    /** The start of a package's name that its maker owns, such as {@code com.acme}. */
    private static String domainOf(Class<?> type) {
        return type.getPackageName().replaceFirst("^((com|io)[.]github[.][^.]+|[^.]*([.][^.]+)?).*", "$1");
    }

    static boolean isOfApplication(@Nullable Class<?> type) {
        return type != null && type != Object.class && !TYPED_BASES.contains(type.getName());
    }

    /** The class and those of its superclasses that are the application's. */
    static List<Class<?>> hierarchyOf(Class<?> type) {
        return Stream.<Class<?>>iterate(type, OwnCode::isOfApplication, Class::getSuperclass)
                .toList();
    }

    /** The class with this internal name; empty if a dependency is absent. */
    Optional<Class<?>> named(String internalName) {
        try {
            return Optional.of(
                    Class.forName(internalName.replace('/', '.'), /* initialize= */ false, root.getClassLoader()));
        } catch (ClassNotFoundException | LinkageError _) {
            return Optional.empty();
        }
    }

    /** Like {@link #named}, but empty for a library's class. This library's own examples and tests share its domain. */
    Optional<Class<?>> own(String internalName) {
        return internalName.replace('/', '.').startsWith(domain)
                ? named(internalName).filter(this::isOwn)
                : Optional.empty();
    }

    private boolean isOwn(Class<?> type) {
        return !type.isArray()
                && domainOf(type).equals(domain)
                && (!domain.equals("io.balsa")
                        || (type.getPackageName().equals(root.getPackageName())
                                && haveOneSource(type, root)
                                && !isTypedApi(type)));
    }

    private static boolean isTypedApi(Class<?> type) {
        return type.getPackageName().equals("io.balsa.raft.typed") && haveOneSource(type, OwnCode.class);
    }

    private static boolean haveOneSource(Class<?> one, Class<?> other) {
        return Objects.equals(
                one.getProtectionDomain().getCodeSource(),
                other.getProtectionDomain().getCodeSource());
    }

    /** Empty for a class without a file. */
    Optional<ClassCode> read(Class<?> type) {
        if (!classes.containsKey(type)) {
            try {
                classes.put(type, ClassCode.of(type));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            methodsOf(type)
                    .filter(code -> !code.method().name().startsWith("<"))
                    .forEach(code -> bySignature
                            .computeIfAbsent(code.method().signature(), _ -> new ArrayList<>())
                            .add(code));
        }
        return Objects.requireNonNull(classes.get(type));
    }

    Stream<MethodCode> methodsOf(Class<?> type) {
        return read(type).stream().flatMap(code -> code.methods().stream());
    }

    private boolean areRelated(Member one, Member other) {
        return named(one.owner())
                .flatMap(first -> named(other.owner())
                        .map(second -> first.isAssignableFrom(second) || second.isAssignableFrom(first)))
                .orElse(false);
    }

    /** Those of the classes that have been read. */
    List<MethodCode> methods() {
        return List.copyOf(classes.keySet()).stream().flatMap(this::methodsOf).toList();
    }

    /**
     * A call may reach any method of its signature. The constructors make other objects, so they are left out.
     *
     * @param readsMore whether to follow calls into the own classes that have not been read yet, and then only into related classes
     */
    List<MethodCode> reachedFrom(Stream<Member> starts, boolean readsMore) {
        Set<Member> seen = new HashSet<>();
        Set<String> owners = new HashSet<>();
        List<MethodCode> reached = new ArrayList<>();
        Deque<Member> pending = starts.collect(Collectors.toCollection(ArrayDeque::new));
        while (!pending.isEmpty()) {
            Member called = pending.pop();
            if (readsMore && owners.add(called.owner())) {
                own(called.owner()).stream()
                        .flatMap(type -> hierarchyOf(type).stream())
                        .filter(this::isOwn)
                        .forEach(this::read);
            }
            for (MethodCode code : bySignature.getOrDefault(called.signature(), List.of())) {
                // Each class numbers its own lambdas, so equal signatures say nothing there.
                boolean mayRun = code.method().equals(called)
                        || (!code.isGenerated() && (!readsMore || areRelated(called, code.method())));
                if (mayRun && seen.add(code.method())) {
                    reached.add(code);
                    pending.addAll(code.calls());
                    pending.addAll(code.functions());
                }
            }
        }
        return reached;
    }
}
