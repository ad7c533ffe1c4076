package io.balsa.raft.testkit.workload;

import io.balsa.raft.StateMachine;
import io.balsa.raft.internal.shared.adapter.ChangeScope;
import io.balsa.raft.testkit.SimulationFailure.Kind;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** Creates the state machines of a run, checks that each is a new object, and extracts their states. */
final class MachineFactory<M extends StateMachine> {

    private final Application<M> application;
    private final Resources resources;
    private final List<WeakReference<StateMachine>> created = new ArrayList<>();
    private final ComparedTables tables;

    MachineFactory(Application<M> application, Resources resources, SeenQueries queries) {
        this.resources = resources;
        this.application = application;
        tables = new ComparedTables(application, queries);
    }

    /**
     * Creates a state machine.
     *
     * @throws UserFault if the supplier fails or returns a state machine that it has returned before
     */
    M create() {
        return construct(application.machines());
    }

    /** Creates a state machine of this version of the application. */
    Instance<M> instanceOf(int build) {
        Optional<Upgrade> upgrade = application.upgrade();
        if (upgrade.isPresent() && build == Upgrade.OLD_BUILD) {
            return new Instance<>(construct(upgrade.get().oldMachines()), Optional.empty(), Instance.Build.OLD);
        }
        M machine = create();
        return new Instance<>(
                machine, Optional.of(machine), upgrade.isPresent() ? Instance.Build.NEW : Instance.Build.ONLY);
    }

    private <S extends StateMachine> S construct(Supplier<S> supplier) {
        S machine;
        try {
            // A check may run inside a server's change, which a constructor that sets its state must not join.
            machine = NoLevel.call(() -> ChangeScope.withoutNode(() -> tables.construct(supplier)));
        } catch (Exception | AssertionError | StackOverflowError | LinkageError e) {
            throw UserFault.of(Kind.SUPPLIER, "the supplier of state machines threw " + e)
                    .withCause(e);
        }
        if (machine == null) {
            throw UserFault.of(Kind.SUPPLIER, "the supplier of state machines returned null");
        }
        created.removeIf(reference -> reference.get() == null);
        if (created.stream().anyMatch(reference -> isSame(reference, machine))) {
            throw UserFault.of(
                    Kind.SUPPLIER,
                    "the supplier returned the same state machine twice: every start of a server needs a new,"
                            + " empty one, because the log is replayed into it");
        }
        created.add(new WeakReference<>(machine));
        if (machine instanceof AutoCloseable closeable) {
            resources.add(closeable);
        }
        try {
            Transactions.open(machine);
        } catch (RuntimeException | AssertionError | StackOverflowError | LinkageError e) {
            throw UserFault.of(Kind.SUPPLIER, "opening a state machine threw " + e)
                    .withCause(e);
        }
        return machine;
    }

    @SuppressWarnings("ReferenceEquality") // identity matters here, not contents
    private static boolean isSame(WeakReference<?> reference, Object machine) {
        return reference.get() == machine;
    }

    /** Notes what this code does with indexes. */
    <T> T watch(IndexUses uses, Supplier<T> code) {
        return tables.watch(uses, code);
    }

    /** A state machine's tables and the state that the test chose. Empty if there is neither. */
    Optional<Object> stateOf(M machine, Position position) {
        return position.read(() -> tables.addTo(chosenStateOf(machine), machine));
    }

    /** The state of a server's state machine. Also empty for the old build. */
    Optional<Object> stateOf(CheckedMachine<M> checked) {
        return checked.tested().flatMap(machine -> stateOf(machine, checked.position()));
    }

    private Optional<Object> chosenStateOf(M machine) {
        return application.state().map(state -> {
            try {
                return Objects.requireNonNull(state.apply(machine), "the state is null");
            } catch (RuntimeException | AssertionError e) {
                throw UserFault.of(Kind.OPTION, ".state(...) threw " + e).withCause(e);
            }
        });
    }

    /** Formats a state or a query result. */
    static String format(Object value) {
        String text = value instanceof byte[] bytes ? ByteFormat.of(bytes) : String.valueOf(value);
        return text.length() <= 200 ? text : text.substring(0, 200) + "…";
    }
}
