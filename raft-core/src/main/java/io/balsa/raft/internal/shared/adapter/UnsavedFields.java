package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.FileSnapshots;
import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.shared.adapter.ClassCode.Field;
import io.balsa.raft.internal.shared.adapter.ClassCode.Member;
import io.balsa.raft.internal.shared.adapter.MethodCode.Action;
import io.balsa.raft.internal.shared.adapter.MethodCode.FieldUse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Finds the fields in which a class keeps state, which the library's snapshots would leave out (ADR 231). It reads code, and never an object.
 *
 * <p>A class is refused at once for an instance field of its own. For the <em>further</em> findings, it is refused only by a node that begins
 * a new cluster, because a service that has run must be able to start.
 */
public final class UnsavedFields {

    private record Findings(List<String> own, List<String> further) {}

    private static final String IN_TABLES = "Keep the value in a table or, in a new service, in state(...)";
    private static final String IN_DATABASE = "Keep the value in the database";
    private static final String RESTORE = "restore(Ljava/io/InputStream;)V";

    /** The methods through which an entry reaches a typed state machine or a database's service. */
    private static final Set<String> CHANGES =
            Set.of("apply", "applyAll", "execute", "advance", "expire", "levelChanged", "initialize");

    private static final List<Class<?>> CONTAINERS = List.of(
            Collection.class, Map.class, BitSet.class, StringBuilder.class, Random.class, SplittableRandom.class);

    private static final Pattern MUTATOR = Pattern.compile(
            "(add|put|remove|retain|replace|compute|merge|clear|set|poll|offer"
                    + "|push|pop|sort|increment|decrement|accumulate|update|getAnd|compareAnd|append|insert|delete|flip|next)([A-Z].*)?");

    private static final Pattern READER = Pattern.compile(
            "get(OrDefault|First|Last)?|contains\\w*|size|isEmpty|indexOf|(floor|ceiling|lower|higher)\\w*"
                    + "|iterator|stream|forEach|keySet|entrySet|values|clone");

    /** A class in a descriptor or a signature. */
    private static final Pattern CLASS = Pattern.compile("L([^;<]+)");

    private static final ClassValue<Findings> FOUND = new ClassValue<>() {
        @Override
        protected Findings computeValue(Class<?> type) {
            return unlessUnreadable(type, UnsavedFields::find, new Findings(List.of(), List.of()));
        }
    };

    private static final ClassValue<Boolean> OWN_RESTORE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return OwnCode.isOfApplication(type)
                        && (ClassCode.of(type)
                                        .map(UnsavedFields::declaresRestore)
                                        .orElse(true)
                                || get(type.getSuperclass()));
            } catch (IOException | IndexOutOfBoundsException | IllegalArgumentException | LinkageError _) {
                return true;
            }
        }
    };

    private final Class<?> type;
    private final OwnCode code;
    private final Set<String> owners;
    private final List<Field> fields = new ArrayList<>();
    private final List<MethodCode> methods; // of the class, its superclasses and their nestmates
    private final Map<String, Member> getters = new HashMap<>(); // the returned fields, by signature

    /** Throws {@link IllegalStateException} for a field of this typed state machine, and describes any further findings. */
    public static Optional<String> checkBesideTables(Class<?> machine) {
        return check(machine, IN_TABLES);
    }

    /** Like {@link #checkBesideTables}, for a database's service. */
    public static Optional<String> checkBesideDatabase(Class<?> service) {
        return check(service, IN_DATABASE);
    }

    /** Describes all findings in a database's commands. */
    public static Optional<String> ofPlainCommands(Class<?> commands) {
        Findings found = FOUND.get(commands);
        return describe(
                commands,
                Stream.concat(found.own.stream(), found.further.stream()).toList(),
                IN_DATABASE);
    }

    /**
     * Describes all findings in a function of commands, or in the objects that it has captured if it is a lambda.
     *
     * @param parameter what the handlers among their methods take first
     */
    public static Optional<String> ofFunction(Class<?> function, Stream<Class<?>> captured, Class<?> parameter) {
        OwnCode around = new OwnCode(function.getNestHost());
        Stream<Class<?>> objects = function.isHidden()
                ? captured.flatMap(type -> around.own(type.getName()).stream())
                : Stream.of(function);
        return objects.flatMap(object -> describe(
                        object,
                        unlessUnreadable(object, check -> check.findInHandlers(parameter), List.of()),
                        IN_DATABASE)
                        .stream())
                .findFirst();
    }

    /** Whether this typed state machine overrides {@code restore}, and so keeps state in fields, if only a cache. True if that is unknown. */
    public static boolean mayRestoreFields(Class<?> machine) {
        return OWN_RESTORE.get(machine);
    }

    private static boolean declaresRestore(ClassCode code) {
        return code.methods().stream()
                .anyMatch(each -> each.method().signature().equals(RESTORE));
    }

    private static Optional<String> check(Class<?> type, String remedy) {
        Findings found = FOUND.get(type);
        describe(type, found.own, remedy).ifPresent(sentence -> {
            throw new IllegalStateException(sentence);
        });
        return describe(type, found.further, remedy);
    }

    private static Optional<String> describe(Class<?> type, List<String> findings, String remedy) {
        return findings.isEmpty()
                ? Optional.empty()
                : Optional.of(type.getName() + " keeps state that no snapshot holds, so a restart would"
                        + " reset it: " + String.join("; ", findings) + ". " + remedy
                        + ". A service that has run declares"
                        + " the field transient, and moves its value at a new application level. Declare a field transient"
                        + " also if it may be lost, as a metric may, and make a collection that never changes immutable"
                        + " (docs/guides/tables.md#fields)");
    }

    /** A class file that this JDK cannot parse must not keep a sound service from starting. */
    private static <T> T unlessUnreadable(Class<?> type, Function<UnsavedFields, T> search, T nothing) {
        try {
            return search.apply(new UnsavedFields(type));
        } catch (UncheckedIOException | IndexOutOfBoundsException | IllegalArgumentException | LinkageError e) {
            LoggerFactory.getLogger("io.balsa.raft")
                    .warn("Cannot read the code of {}; make sure that its fields hold no state", type.getName(), e);
            return nothing;
        }
    }

    private UnsavedFields(Class<?> type) {
        this.type = type;
        code = new OwnCode(type);
        List<Class<?>> hierarchy = OwnCode.hierarchyOf(type);
        owners = hierarchy.stream().map(ClassCode::internalName).collect(Collectors.toSet());
        // The code of another subclass never runs on this class's objects.
        hierarchy.stream()
                .flatMap(own -> Stream.of(own.getNestMembers()))
                .filter(member ->
                        hierarchy.contains(member) || hierarchy.stream().noneMatch(own -> own.isAssignableFrom(member)))
                .forEach(code::read);
        methods = code.methods();
        fieldsOf(type).forEach(fields::add);
        for (MethodCode method : methods) {
            if (owners.contains(method.method().owner())) {
                method.returnedField()
                        .ifPresent(field -> getters.put(method.method().signature(), field));
            }
        }
    }

    /** The instance fields that are not transient. */
    private Stream<Field> fieldsOf(Class<?> owner) {
        return OwnCode.hierarchyOf(owner).stream()
                .filter(each -> each.getClassLoader() != null)
                .flatMap(each -> code.read(each).stream())
                .flatMap(each -> each.fields().stream())
                .filter(field -> field.isOrdinary() && !field.isStatic());
    }

    private Findings find() {
        List<Member> starts = startsOfChanges().toList();
        // Any method of that name hides a field from the refusal at once, because such a service may have run.
        List<String> own = findOwn(starts, named("restore"::equals).toList());
        List<Member> restores = named("restore"::equals)
                .filter(method -> method.signature().equals(RESTORE))
                .toList();
        List<String> all = new ArrayList<>(findOwn(starts, restores));
        if (!savesItself(restores)) {
            all.addAll(findElsewhere(starts, restores));
        }
        all.removeAll(own);
        return new Findings(own, List.copyOf(all));
    }

    private List<String> findInHandlers(Class<?> parameter) {
        List<Member> starts = named(_ -> true)
                .filter(method -> method.descriptor().startsWith("(" + parameter.descriptorString()))
                .toList();
        return Stream.concat(findOwn(starts, List.of()).stream(), findElsewhere(starts, List.of()).stream())
                .toList();
    }

    private List<String> findOwn(List<Member> starts, List<Member> restores) {
        if (savesItself(restores)) {
            return List.of();
        }
        List<FieldUse> ofChanges = ownUses(code.reachedFrom(starts.stream(), /* readsMore= */ false).stream());
        List<FieldUse> ofRestore = ownUses(code.reachedFrom(restores.stream(), /* readsMore= */ false).stream());
        List<FieldUse> ofConstructors = ownUses(methods.stream().filter(MethodCode::isConstructor));
        List<FieldUse> ofOthers = ownUses(methods.stream().filter(method -> !method.isConstructor()));
        List<String> found = new ArrayList<>();
        for (Field field : fields) {
            boolean isContainer = isContainer(field.descriptor());
            if (has(ofRestore, field, use -> isAssignment(use) || (isContainer && mayFill(use)))) {
                continue;
            }
            boolean isInjected = (!field.isFinal() && field.isAnnotated())
                    || has(ofOthers, field, use -> use.action() == Action.ASSIGN);
            boolean isOnlyForOthers = has(ofOthers, field, _ -> true) && !has(ofChanges, field, _ -> true);
            if (changes(ofChanges, field)) {
                found.add("its field " + field.name() + " changes");
            } else if (isContainer
                    && !isInjected
                    && !isOnlyForOthers
                    && !isOnlyRead(ofChanges, field)
                    && has(ofConstructors, field, use -> use.action() == Action.ASSIGN_NEW)) {
                found.add("its field " + field.name() + " holds a mutable container");
            }
        }
        return List.copyOf(found);
    }

    private boolean changes(List<FieldUse> uses, Field field) {
        return has(uses, field, use -> isAssignment(use) || (isMutation(use) && isContainer(field.descriptor())));
    }

    /** A container that is passed on may be changed through that alias, and so may one whose elements can change. */
    private boolean isOnlyRead(List<FieldUse> uses, Field field) {
        boolean isArray = field.descriptor().startsWith("[");
        String elements =
                isArray ? field.descriptor().substring(1) : field.generic().replaceFirst("^[^<]*", "");
        return has(uses, field, _ -> true)
                && !has(uses, field, use -> !READER.matcher(use.called()).matches())
                && !elements.isEmpty()
                && !elements.contains("[")
                && classesIn(elements).noneMatch(name -> isContainer("L" + name + ";") || canChange(name));
    }

    private static Stream<String> classesIn(String signature) {
        return CLASS.matcher(signature).results().map(match -> match.group(1));
    }

    private boolean canChange(String name) {
        return code.own(name).stream()
                .flatMap(this::fieldsOf)
                .anyMatch(field -> !field.isFinal() || isContainer(field.descriptor()));
    }

    /** Finds the static fields and the helper objects that the changes alter, and that no restore sets again. */
    private List<String> findElsewhere(List<Member> starts, List<Member> restores) {
        List<FieldUse> ofChanges = uses(code.reachedFrom(starts.stream(), /* readsMore= */ true).stream());
        List<FieldUse> ofRestore = uses(code.reachedFrom(restores.stream(), /* readsMore= */ true).stream());
        Set<String> found = new LinkedHashSet<>();
        for (Field field : fields) {
            if (!has(of(type, ofRestore), field, _ -> true) && helperChanges(type, field, ofChanges, new HashSet<>())) {
                found.add("the object in its field " + field.name() + " changes");
            }
        }
        List<Class<?>> used = ofChanges.stream()
                .map(use -> use.field().owner())
                .distinct()
                .flatMap(name -> code.own(name).stream())
                .toList();
        for (Class<?> owner : used) {
            code.read(owner).stream()
                    .flatMap(each -> each.fields().stream())
                    .filter(field ->
                            field.isStatic() && field.isOrdinary() && !has(of(owner, ofRestore), field, _ -> true))
                    .filter(field -> changes(of(owner, ofChanges), field)
                            || helperChanges(owner, field, ofChanges, new HashSet<>()))
                    .forEach(field ->
                            found.add("the static field " + owner.getSimpleName() + "." + field.name() + " changes"));
        }
        return List.copyOf(found);
    }

    /** Whether these uses change an object of the application in the owner's field, or one that it holds in turn. */
    private boolean helperChanges(Class<?> owner, Field field, List<FieldUse> all, Set<Class<?>> visited) {
        List<FieldUse> uses = of(owner, all);
        Stream<String> created = of(owner, uses(code.methodsOf(owner))).stream()
                .filter(use ->
                        use.action() == Action.ASSIGN_NEW && use.field().name().equals(field.name()))
                .map(FieldUse::called);
        List<Class<?>> helpers = Stream.concat(classesIn(field.descriptor()), created)
                .flatMap(name -> code.own(name).stream())
                .filter(helper -> has(uses, field, _ -> true) && visited.add(helper))
                .toList();
        for (Class<?> helper : helpers) {
            Stream<Member> called = OwnCode.hierarchyOf(helper).stream()
                    .flatMap(code::methodsOf)
                    .map(MethodCode::method)
                    .filter(method -> has(uses, field, use -> use.called().equals(method.name())));
            List<FieldUse> inside = new ArrayList<>(uses(code.reachedFrom(called, /* readsMore= */ true).stream()));
            all.stream() // the direct uses of its fields
                    .filter(direct -> has(
                            uses,
                            field,
                            use -> use.called()
                                    .equals((isAssignment(direct) ? "=" : ".")
                                            + direct.field().name())))
                    .forEach(inside::add);
            if (fieldsOf(helper)
                    .anyMatch(own -> changes(of(helper, inside), own) || helperChanges(helper, own, inside, visited))) {
                return true;
            }
        }
        return false;
    }

    private boolean savesItself(List<Member> restores) {
        return StateMachine.class.isAssignableFrom(type)
                && (FileSnapshots.class.isAssignableFrom(type)
                        || DurableStateMachine.class.isAssignableFrom(type)
                        || (named("snapshot"::equals).findAny().isPresent() && !restores.isEmpty()));
    }

    private Stream<Member> named(Predicate<String> name) {
        return methods.stream()
                .map(MethodCode::method)
                .filter(method -> owners.contains(method.owner()) && name.test(method.name()));
    }

    /** A command may also call any function or inner object that the class has made outside a query, such as a handler from its constructor. */
    private Stream<Member> startsOfChanges() {
        List<Member> starts = new ArrayList<>(named(CHANGES::contains).toList());
        Set<MethodCode> ofQueries = Set.copyOf(code.reachedFrom(named("read"::equals), /* readsMore= */ false));
        for (MethodCode each : methods) {
            String owner = each.method().owner();
            boolean isInner = !owners.contains(owner) && owners.stream().anyMatch(own -> owner.startsWith(own + "$"));
            if ((isInner || owners.contains(owner)) && !ofQueries.contains(each)) {
                starts.addAll(each.functions());
                if (!each.isConstructor() && (each.isGenerated() || (isInner && isUnnamed(owner)))) {
                    starts.add(each.method());
                }
            }
        }
        return starts.stream();
    }

    /** A compiler numbers anonymous and local classes. */
    private static boolean isUnnamed(String owner) {
        return owner.matches(".*[$][0-9][^$]*");
    }

    private List<FieldUse> uses(Stream<MethodCode> reached) {
        return reached.flatMap(method -> method.fieldUses(this::fieldOfGetter).stream())
                .toList();
    }

    private List<FieldUse> ownUses(Stream<MethodCode> reached) {
        return of(type, uses(reached));
    }

    /** The uses of the fields of this class and its superclasses. */
    private static List<FieldUse> of(Class<?> owner, List<FieldUse> uses) {
        Set<String> names =
                OwnCode.hierarchyOf(owner).stream().map(ClassCode::internalName).collect(Collectors.toSet());
        return uses.stream().filter(use -> names.contains(use.field().owner())).toList();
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
                || (use.action() == Action.READ && MUTATOR.matcher(use.called()).matches());
    }

    private boolean isContainer(String descriptor) {
        return descriptor.startsWith("[")
                || descriptor.startsWith("Ljava/util/concurrent/atomic/")
                || classesIn(descriptor)
                        .flatMap(name -> code.named(name).stream())
                        .anyMatch(declared ->
                                CONTAINERS.stream().anyMatch(container -> container.isAssignableFrom(declared)));
    }
}
