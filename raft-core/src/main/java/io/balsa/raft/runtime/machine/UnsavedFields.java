package io.balsa.raft.runtime.machine;

import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.StateMachine;
import io.balsa.raft.runtime.machine.ClassCode.Field;
import io.balsa.raft.runtime.machine.ClassCode.Member;
import io.balsa.raft.runtime.machine.MethodCode.Action;
import io.balsa.raft.runtime.machine.MethodCode.FieldUse;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Refuses a class that keeps state in a field, which the library's snapshots would leave out (ADR 231). It reads the code of the class, its
 * superclasses and their nestmates, and never an object.
 */
public final class UnsavedFields {

    /** By name, because their package depends on this one. */
    private static final Set<String> TYPED_BASES =
            Set.of("io.balsa.raft.typed.TypedStateMachine", "io.balsa.raft.typed.TimedTypedStateMachine");

    /** The methods through which an entry reaches a typed state machine or a database's service. */
    private static final Set<String> CHANGES =
            Set.of("apply", "applyAll", "execute", "advance", "expire", "levelChanged", "initialize");

    private static final List<Class<?>> CONTAINERS = List.of(
            Collection.class, Map.class, BitSet.class, StringBuilder.class, Random.class, SplittableRandom.class);

    private static final Pattern MUTATOR = Pattern.compile(
            "(add|put|remove|retain|replace|compute|merge|clear|set|poll|offer"
                    + "|push|pop|sort|increment|decrement|accumulate|update|getAnd|compareAnd|append|insert|delete|flip|next)([A-Z].*)?");

    private static final ClassValue<List<String>> FOUND = new ClassValue<>() {
        @Override
        protected List<String> computeValue(Class<?> type) {
            try {
                return new UnsavedFields(type).find();
            } catch (IOException | IndexOutOfBoundsException | IllegalArgumentException | LinkageError e) {
                // A class file that this JDK cannot parse must not keep a sound service from starting.
                LoggerFactory.getLogger("io.balsa.raft")
                        .warn("Cannot read the code of {}; make sure that its fields hold no state", type.getName(), e);
                return List.of();
            }
        }
    };

    private static final ClassValue<Boolean> OWN_RESTORE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return isOfApplication(type)
                        && (ClassCode.of(type)
                                        .map(UnsavedFields::declaresRestore)
                                        .orElse(true)
                                || get(type.getSuperclass()));
            } catch (IOException | IndexOutOfBoundsException | IllegalArgumentException | LinkageError unreadable) {
                return true;
            }
        }
    };

    private final Class<?> type;
    private final List<Class<?>> hierarchy = new ArrayList<>();
    private final Set<String> owners;
    private final List<Field> fields = new ArrayList<>();
    private final List<MethodCode> methods = new ArrayList<>();
    private final Map<String, Member> getters = new HashMap<>(); // the returned fields, by signature

    /** Throws {@link IllegalStateException} if this typed state machine has such a field. */
    public static void refuseBesideTables(Class<?> machine) {
        refuse(machine, "Keep the value in a table or, in a new service, in state(...)");
    }

    /** Throws {@link IllegalStateException} if this service of a database has such a field. */
    public static void refuseBesideDatabase(Class<?> service) {
        refuse(service, "Keep the value in the database");
    }

    /** Whether this typed state machine overrides {@code restore}, and so keeps state in fields, if only a cache. True if that is unknown. */
    public static boolean mayRestoreFields(Class<?> machine) {
        return OWN_RESTORE.get(machine);
    }

    private static boolean declaresRestore(ClassCode code) {
        return code.methods().stream()
                .anyMatch(each -> each.method().signature().equals("restore(Ljava/io/InputStream;)V"));
    }

    private static void refuse(Class<?> type, String remedy) {
        List<String> fields = FOUND.get(type);
        if (!fields.isEmpty()) {
            throw new IllegalStateException(type.getName() + " keeps state that no snapshot holds, so a restart would"
                    + " reset it: " + String.join("; ", fields) + ". " + remedy + ". A service that has run declares"
                    + " the field transient, and moves its value at a new application level. Declare a field transient"
                    + " also if it may be lost, as a metric may, and make a collection that never changes immutable"
                    + " (docs/guides/tables.md#fields)");
        }
    }

    private UnsavedFields(Class<?> type) throws IOException {
        this.type = type;
        Set<Class<?>> nests = new LinkedHashSet<>();
        for (Class<?> at = type; isOfApplication(at); at = at.getSuperclass()) {
            hierarchy.add(at);
            nests.addAll(List.of(at.getNestMembers()));
        }
        // The code of another subclass never runs on this class's objects.
        nests.removeIf(member ->
                !hierarchy.contains(member) && hierarchy.stream().anyMatch(own -> own.isAssignableFrom(member)));
        owners = hierarchy.stream().map(ClassCode::internalName).collect(Collectors.toSet());
        for (Class<?> member : nests) {
            ClassCode.of(member).ifPresent(code -> {
                methods.addAll(code.methods());
                if (hierarchy.contains(member)) {
                    code.fields().stream().filter(Field::isOrdinary).forEach(fields::add);
                }
            });
        }
        for (MethodCode code : methods) {
            if (owners.contains(code.method().owner())) {
                code.returnedField()
                        .ifPresent(field -> getters.put(code.method().signature(), field));
            }
        }
    }

    private static boolean isOfApplication(Class<?> type) {
        return type != Object.class && !TYPED_BASES.contains(type.getName());
    }

    private List<String> find() {
        if (savesItself()) {
            return List.of();
        }
        List<FieldUse> ofChanges = usesIn(reachedFrom(startsOfChanges()));
        List<FieldUse> ofRestore = usesIn(reachedFrom(named("restore"::equals)));
        List<FieldUse> ofConstructors = usesIn(methods.stream().filter(MethodCode::isConstructor));
        List<FieldUse> ofOthers = usesIn(methods.stream().filter(code -> !code.isConstructor()));
        List<String> found = new ArrayList<>();
        for (Field field : fields) {
            boolean isContainer = isContainer(field.descriptor());
            if (has(ofRestore, field, use -> isAssignment(use) || (isContainer && mayFill(use)))) {
                continue;
            }
            boolean isInjected = (!field.isFinal() && field.isAnnotated())
                    || has(ofOthers, field, use -> use.action() == Action.ASSIGN);
            boolean isOnlyForOthers = has(ofOthers, field, use -> true) && !has(ofChanges, field, use -> true);
            if (has(ofChanges, field, use -> isAssignment(use) || (isContainer && isMutation(use)))) {
                found.add("its field " + field.name() + " changes");
            } else if (isContainer
                    && !isInjected
                    && !isOnlyForOthers
                    && has(ofConstructors, field, use -> use.action() == Action.ASSIGN_NEW)) {
                found.add("its field " + field.name() + " holds a mutable container");
            }
        }
        return List.copyOf(found);
    }

    private boolean savesItself() {
        return StateMachine.class.isAssignableFrom(type)
                && (FileSnapshots.class.isAssignableFrom(type)
                        || DurableStateMachine.class.isAssignableFrom(type)
                        || (named("snapshot"::equals).findAny().isPresent()
                                && named("restore"::equals).findAny().isPresent()));
    }

    private Stream<Member> named(Predicate<String> name) {
        return methods.stream()
                .map(MethodCode::method)
                .filter(method -> owners.contains(method.owner()) && name.test(method.name()));
    }

    /** A command may also call any function or inner object that the class has made outside a query, such as a handler from its constructor. */
    private Stream<Member> startsOfChanges() {
        List<Member> starts = new ArrayList<>(named(CHANGES::contains).toList());
        Set<MethodCode> ofQueries = reachedFrom(named("read"::equals)).collect(Collectors.toSet());
        for (MethodCode code : methods) {
            String owner = code.method().owner();
            boolean isInner = !owners.contains(owner) && owners.stream().anyMatch(own -> owner.startsWith(own + "$"));
            if ((isInner || owners.contains(owner)) && !ofQueries.contains(code)) {
                starts.addAll(code.functions());
                if (!code.isConstructor() && (code.isGenerated() || (isInner && isUnnamed(owner)))) {
                    starts.add(code.method());
                }
            }
        }
        return starts.stream();
    }

    /** A compiler numbers anonymous and local classes. */
    private static boolean isUnnamed(String owner) {
        return owner.matches(".*[$][0-9][^$]*");
    }

    /** A call may reach any method of its signature. The constructors make other objects, so they are left out. */
    private Stream<MethodCode> reachedFrom(Stream<Member> starts) {
        Map<String, List<MethodCode>> bySignature = methods.stream()
                .filter(code -> !code.isConstructor())
                .collect(Collectors.groupingBy(code -> code.method().signature()));
        Set<Member> seen = new HashSet<>();
        List<MethodCode> reached = new ArrayList<>();
        Deque<Member> pending = starts.collect(Collectors.toCollection(ArrayDeque::new));
        while (!pending.isEmpty()) {
            Member called = pending.pop();
            for (MethodCode code : bySignature.getOrDefault(called.signature(), List.of())) {
                // Each class numbers its own lambdas, so equal signatures say nothing there.
                boolean mayRun = !code.isGenerated() || code.method().equals(called);
                if (mayRun && seen.add(code.method())) {
                    reached.add(code);
                    pending.addAll(code.calls());
                    pending.addAll(code.functions());
                }
            }
        }
        return reached.stream();
    }

    private List<FieldUse> usesIn(Stream<MethodCode> code) {
        return code.flatMap(method -> method.fieldUses(this::fieldOfGetter).stream())
                .filter(use -> owners.contains(use.field().owner()))
                .toList();
    }

    private Optional<Member> fieldOfGetter(Member called) {
        return owners.contains(called.owner())
                ? Optional.ofNullable(getters.get(called.signature()))
                : Optional.empty();
    }

    private static boolean has(List<FieldUse> uses, Field field, Predicate<FieldUse> test) {
        return uses.stream().anyMatch(use -> use.field().name().equals(field.name()) && test.test(use));
    }

    private static boolean isAssignment(FieldUse use) {
        return use.action() == Action.ASSIGN || use.action() == Action.ASSIGN_NEW;
    }

    /** Code that passes a container on may have it filled. */
    private static boolean mayFill(FieldUse use) {
        return isMutation(use) || use.called().isEmpty();
    }

    private static boolean isMutation(FieldUse use) {
        return use.action() == Action.STORE_ELEMENT
                || MUTATOR.matcher(use.called()).matches();
    }

    private boolean isContainer(String descriptor) {
        if (descriptor.startsWith("[") || descriptor.startsWith("Ljava/util/concurrent/atomic/")) {
            return true;
        } else if (!descriptor.startsWith("L")) {
            return false;
        }
        String name = descriptor.substring(1, descriptor.length() - 1).replace('/', '.');
        try {
            Class<?> declared = Class.forName(name, /* initialize= */ false, type.getClassLoader());
            return CONTAINERS.stream().anyMatch(container -> container.isAssignableFrom(declared));
        } catch (ClassNotFoundException ofAnAbsentDependency) {
            return false;
        }
    }
}
