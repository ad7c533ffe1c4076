package io.balsa.raft.internal.shared.adapter;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.StateMachine;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.internal.shared.support.ThreadScoped;
import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one replica has learned of the library's state machines inside its own, which may be a wrapper. It meets a wrapped typed state
 * machine only in its first change, so nothing here may fail an entry. Thread-safe.
 */
public final class InnerMachines {

    /** Whether a class has a {@code levelChanged} or {@code migrations} of its own. */
    private enum Migration {
        NONE,
        UNKNOWN,
        DECLARED
    }

    /** The JDK's types, and the library's interfaces whose methods do nothing by default. */
    private static final Pattern LIBRARY = Pattern.compile(
            "java[.].*|io[.]balsa[.]raft[.](\\w*StateMachine|(sqlite|rocksdb)[.](Timed)?(Sqlite|Rocks)Commands)");

    private static final ClassValue<Migration> MIGRATION = new ClassValue<>() {
        @Override
        protected Migration computeValue(Class<?> type) {
            return migrationOf(type);
        }
    };

    private static final ThreadScoped<InnerMachines> OPENING = new ThreadScoped<>();

    private volatile @Nullable String unsavedFields;
    private volatile @Nullable StateOwner timed;
    private volatile @Nullable Class<?> code; // of the state machine that was met last
    private volatile boolean hasHiddenDeadline;

    /** The replica whose database this thread opens. */
    static Optional<InnerMachines> opening() {
        return Optional.ofNullable(OPENING.get());
    }

    public void open(Runnable database) {
        OPENING.run(this, database);
    }

    void meet(StateOwner owner) {
        owner.unsavedFields().ifPresent(sentence -> unsavedFields = sentence);
        if (owner.withoutTime().isPresent()) {
            timed = owner;
        }
        code = owner.code().getClass();
    }

    /** Reads class files, because a native image must need no metadata for reflection. Without one, as for a proxy, the answer is unknown. */
    private static Migration migrationOf(Class<?> type) {
        try {
            Optional<ClassCode> code = ClassCode.of(type);
            if (code.isEmpty() && !type.isHidden()) {
                return Migration.UNKNOWN;
            }
            boolean declares = code.stream()
                    .flatMap(own -> own.methods().stream())
                    .anyMatch(method -> method.method().name().matches("levelChanged|migrations"));
            return declares
                    ? Migration.DECLARED
                    : Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                            .filter(above -> OwnCode.isOfApplication(above)
                                    && !LIBRARY.matcher(above.getName()).matches())
                            .map(MIGRATION::get)
                            .max(Comparator.naturalOrder())
                            .orElse(Migration.NONE);
        } catch (IOException | IndexOutOfBoundsException | IllegalArgumentException _) {
            return Migration.UNKNOWN;
        }
    }

    public Optional<String> unsavedFields() {
        return Optional.ofNullable(unsavedFields);
    }

    /** Why no application level may be activated through this outermost state machine. */
    public Optional<String> droppedMigration(StateMachine outermost) {
        return Optional.ofNullable(code)
                .filter(inner -> MIGRATION.get(inner) == Migration.DECLARED
                        && MIGRATION.get(outermost.getClass()) == Migration.NONE)
                .map(inner -> outermost.getClass().getName() + " does not forward levelChanged, so the migration of "
                        + inner.getName() + " would not run (docs/guides/extending.md#wrappers)");
    }

    /** A state machine whose deadline the node does not see, until one is known to be pending. For a node that uses no time. */
    public Optional<TimedStateMachine> withoutTime() {
        StateOwner owner = timed;
        return owner == null || hasHiddenDeadline ? Optional.empty() : owner.withoutTime();
    }

    public void onHiddenDeadline() {
        hasHiddenDeadline = true;
    }

    public Stream<RaftHealth.Problem> problems() {
        StateOwner owner = timed;
        Optional<String> hidden = Optional.of(
                        "a wrapper hides a pending deadline, so log time stands still and nothing expires; let it"
                                + " implement TimedStateMachine, and forward usesTime, nextDeadline and advance (docs/guides/extending.md#wrappers)")
                .filter(_ -> hasHiddenDeadline
                        && owner != null
                        && owner.withoutTime().isPresent());
        return Stream.concat(unsavedFields().stream(), hidden.stream())
                .map(sentence -> new RaftHealth.Problem(RaftHealth.Kind.STATE_MACHINE_BUG, sentence));
    }
}
