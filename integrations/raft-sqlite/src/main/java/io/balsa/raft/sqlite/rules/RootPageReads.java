package io.balsa.raft.sqlite.rules;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds where a {@link Program} reads {@code sqlite_schema.rootpage}, which differs between replicas. SQLite loads a column anew for
 * each use, so the next instruction that loads no constant shows what the load is for. Not thread-safe.
 */
final class RootPageReads {

    private static final int COLUMN = 3;
    private static final Set<String> COMPARISONS = Set.of("Eq", "Ne", "Lt", "Le", "Gt", "Ge");

    /** The program of each trigger has its own cursors and registers. */
    private record Slot(int program, int number) {}

    private record Comparison(Slot cursor, Slot otherRegister) {}

    private final Set<Slot> cursors = new HashSet<>();
    private final Set<Slot> lowRegisters = new HashSet<>(); // they may hold a number below every root page
    private final List<Comparison> comparisons = new ArrayList<>();
    private final Map<Slot, Integer> usesByCursor = new HashMap<>();
    private int program;
    private int loadedCursor;
    private int loadedRegister; // 0 unless the use of a load is still to come
    private boolean isCompared; // whether an instruction has compared that load
    private boolean selectedAlone;
    private boolean fillsAutomaticIndex;

    /** Takes the next row of {@code EXPLAIN}. */
    void add(String opcode, ResultSet op) throws SQLException {
        if (loadedRegister != 0 && !List.of("Integer", "Variable", "String8").contains(opcode)) {
            // An asterisk loads the next column too.
            selectedAlone |= !isCompared && !(opcode.equals("Column") && op.getInt("p2") == COLUMN + 1);
            followLoad(opcode, op.getInt("p1"), op.getInt("p3"));
        } else if (!cursors.isEmpty() && opcode.equals("String8") && "0".equals(op.getString("p4"))) {
            lowRegisters.add(slot(op.getInt("p2")));
        }
        if (opcode.equals("OpenRead") && op.getInt("p2") == Program.SCHEMA_ROOT_PAGE) {
            cursors.add(slot(op.getInt("p1")));
        } else if (!cursors.isEmpty()) {
            follow(opcode, op.getInt("p1"), op.getInt("p2"), op.getInt("p3"));
        }
    }

    boolean exist() {
        return !usesByCursor.isEmpty();
    }

    /** Whether the program loads a root page other than as part of a whole row. */
    boolean areSelectedAlone() {
        return selectedAlone;
    }

    /** The most uses that one scan makes of a root page. Testing whether an object has pages at all does not count. */
    int uses() {
        Map<Slot, Integer> uses = new HashMap<>(usesByCursor);
        comparisons.stream()
                .filter(comparison -> lowRegisters.contains(comparison.otherRegister()))
                .forEach(comparison -> uses.merge(comparison.cursor(), -1, Integer::sum));
        return uses.values().stream().reduce(0, Math::max);
    }

    private void follow(String opcode, int p1, int p2, int p3) {
        switch (opcode) {
            case "Init" -> program++;
            case "OpenAutoindex" -> fillsAutomaticIndex = true;
            case "IdxInsert" -> fillsAutomaticIndex = false;
            case "RowData" -> count(p1, 1);
            case "RowCell" -> count(p2, 1);
            case "Integer", "Variable" -> {
                if (p1 <= Program.SCHEMA_ROOT_PAGE || opcode.equals("Variable")) {
                    lowRegisters.add(slot(p2));
                }
            }
            case "Column" -> {
                if (p2 == COLUMN && cursors.contains(slot(p1))) {
                    count(p1, fillsAutomaticIndex ? 0 : 1);
                    loadedCursor = p1;
                    loadedRegister = fillsAutomaticIndex ? 0 : p3;
                }
            }
            default -> {}
        }
    }

    private void followLoad(String opcode, int p1, int p3) {
        if (COMPARISONS.contains(opcode) && (!isCompared || p3 == loadedRegister)) {
            count(loadedCursor, isCompared ? 1 : 0); // BETWEEN compares one load twice
            comparisons.add(new Comparison(slot(loadedCursor), slot(p1 == loadedRegister ? p3 : p1)));
            isCompared = true;
            return;
        }
        switch (isCompared ? "" : opcode) {
            case "If", "IfNot", "Not", "IsNull", "NotNull" -> count(loadedCursor, p1 == loadedRegister ? -1 : 0);
            // A sort key shares its load with the column of the result.
            case "MakeRecord" -> count(loadedCursor, p1 == loadedRegister ? 1 : 0);
            case "Sequence" -> count(loadedCursor, 1);
            default -> {}
        }
        loadedRegister = 0;
        isCompared = false;
    }

    private void count(int cursor, int uses) {
        if (cursors.contains(slot(cursor))) {
            usesByCursor.merge(slot(cursor), uses, Integer::sum);
        }
    }

    private Slot slot(int number) {
        return new Slot(program, number);
    }
}
