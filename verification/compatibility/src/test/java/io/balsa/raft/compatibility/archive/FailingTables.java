package io.balsa.raft.compatibility.archive;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.StateMachine;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The commands of {@link FailingRocks} on a table, with the count in a declared state. Another command offers a second table a key that
 * cannot be compared.
 */
final class FailingTables extends TypedStateMachine<String, String, String, String> implements Application {

    record Name(Optional<String> text) implements Comparable<Name> {

        @Override
        public int compareTo(Name other) {
            return text.orElseThrow().compareTo(other.text.orElseThrow());
        }
    }

    private static final String ADD_NAME = "add an empty name";

    private final State<Long> count = state(0L, Codec.int64());
    private final StateTable<String, Long> rows = declareTable("rows", Codec.utf8(), Codec.int64());
    private final StateTable<Name, Long> names =
            declareTable("names", JacksonCodec.canonical(Name.class), Codec.int64());

    FailingTables() {
        super(new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.utf8()));
    }

    @Override
    public StateMachine machine() {
        return this;
    }

    @Override
    public List<byte[]> round(long number) {
        return Texts.commands("open " + number, "fail " + number);
    }

    @Override
    public List<byte[]> tail() {
        return Texts.commands(ADD_NAME);
    }

    @Override
    public List<byte[]> sequel() {
        return Texts.commands("open sequel");
    }

    @Override
    public List<String> state() {
        List<String> lines = new ArrayList<>(List.of("count " + count.get(), "names " + names.size()));
        rows.forEach(row -> lines.add(row.getKey() + " = " + row.getValue()));
        return lines;
    }

    @Override
    protected String execute(String command) {
        if (command.equals(ADD_NAME)) {
            return addName();
        }
        rows.put(command, count.set(count.get() + 1));
        if (command.startsWith("fail")) {
            rows.remove(command.replace("fail", "open"));
            throw new CommandFailedException(7, "this command fails after its writes", null);
        }
        return count.get().toString();
    }

    /** Only an empty table takes the key without a comparison. */
    private String addName() {
        try {
            if (names.size() == 0) {
                names.put(new Name(Optional.empty()), count.get());
            }
            return "accepted";
        } catch (RuntimeException e) {
            return "refused";
        }
    }

    @Override
    protected String read(String query) {
        return String.join("\n", state());
    }
}
