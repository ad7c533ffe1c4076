package io.balsa.raft.testkit.workload;

import io.balsa.raft.internal.shared.adapter.TableProbe;
import io.balsa.raft.testkit.SimulationFailure.Kind;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The tables that the state machines of a run have declared, as a part of their compared states. */
final class ComparedTables implements TableProbe.Listener {

    private record Owner(
            WeakReference<Object> machine, Map<String, Iterable<Map.Entry<Comparable<?>, byte[]>>> tables) {}

    private final List<Owner> owners = new ArrayList<>();
    private final Map<String, Iterable<Map.Entry<Comparable<?>, byte[]>>> declared = new TreeMap<>();
    private final boolean mixesBuilds;
    private final SeenQueries queries;
    private @Nullable IndexUses watching;

    ComparedTables(Application<?> application, SeenQueries queries) {
        this.queries = queries;
        mixesBuilds = application.upgrade().isPresent();
    }

    /** Creates a state machine, which owns all tables that are declared meanwhile, also those of the state machines that it wraps. */
    <M> M construct(Supplier<M> supplier) {
        declared.clear();
        M machine = TableProbe.construct(supplier, this);
        owners.removeIf(owner -> owner.machine.refersTo(null));
        if (!declared.isEmpty()) {
            owners.add(new Owner(new WeakReference<>(machine), new TreeMap<>(declared)));
        }
        return machine;
    }

    @Override
    public boolean mixesBuilds() {
        return mixesBuilds;
    }

    @Override
    public void queried(byte[] query) {
        queries.add(query);
    }

    @Override
    public void declared(String name, Iterable<Map.Entry<Comparable<?>, byte[]>> rows) {
        declared.put(declared.containsKey(name) ? name + "#" + declared.size() : name, rows);
    }

    @Override
    public void indexed(String index, byte[] rowKey, Set<?> keys) {
        if (watching != null) {
            watching.onWritten(index, rowKey, keys);
        }
    }

    @Override
    public void read(String index) {
        if (watching != null) {
            watching.onRead(index);
        }
    }

    /** Notes what this code does with indexes. */
    <T> T watch(IndexUses uses, Supplier<T> code) {
        watching = uses;
        try {
            return code.get();
        } finally {
            watching = null;
        }
    }

    /** Combines the state that the test chose with a copy of this state machine's tables, if it declares any. */
    Optional<Object> addTo(Optional<Object> chosen, Object machine) {
        SortedMap<String, List<Row>> copies = new TreeMap<>();
        for (Owner owner : owners) {
            if (owner.machine.refersTo(machine)) {
                owner.tables.forEach((name, rows) -> copies.put(name, copyOf(rows)));
            }
        }
        return copies.isEmpty() ? chosen : Optional.of(new State(chosen, copies));
    }

    private static List<Row> copyOf(Iterable<Map.Entry<Comparable<?>, byte[]>> rows) {
        List<Row> copy = new ArrayList<>();
        try {
            rows.forEach(row -> copy.add(new Row(row.getKey(), row.getValue())));
        } catch (IllegalStateException e) {
            throw UserFault.of(Kind.STATE, String.valueOf(e.getMessage())).withCause(e);
        }
        return copy;
    }

    private record State(Optional<Object> chosen, SortedMap<String, List<Row>> tables) {

        /** The chosen state may be an array. */
        @Override
        public boolean equals(Object other) {
            return other instanceof State state
                    && tables.equals(state.tables)
                    && Objects.deepEquals(chosen.orElse(null), state.chosen.orElse(null));
        }

        @Override
        public int hashCode() {
            return tables.hashCode();
        }

        @Override
        public String toString() {
            return chosen.map(state -> MachineFactory.format(state) + " and ").orElse("") + "the tables " + tables;
        }
    }

    /** A row, whose key need not have {@code equals}. */
    private static final class Row {
        private final Comparable<Object> key;
        private final byte[] value;

        @SuppressWarnings("unchecked") // it is compared only with the keys of the same table
        Row(Comparable<?> key, byte[] value) {
            this.key = (Comparable<Object>) key;
            this.value = value;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Row row && key.compareTo(row.key) == 0 && Arrays.equals(value, row.value);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(value);
        }

        @Override
        public String toString() {
            return key + "=" + ByteFormat.of(value);
        }
    }
}
