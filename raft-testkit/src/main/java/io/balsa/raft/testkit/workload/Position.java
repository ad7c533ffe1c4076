package io.balsa.raft.testkit.workload;

import java.util.Comparator;

/**
 * How far a state machine has come. It does not learn the index of a time entry, so its calls of {@code advance(now)} are
 * counted instead.
 *
 * @param index the index of its last command
 * @param advances the number of those calls since that command
 */
record Position(long index, long advances) implements Comparable<Position> {

    static final Position START = new Position(0, 0);

    private static final Comparator<Position> ORDER =
            Comparator.comparingLong(Position::index).thenComparingLong(Position::advances);

    static Position ofCommand(long index) {
        return new Position(index, 0);
    }

    Position afterAdvance() {
        return new Position(index, advances + 1);
    }

    @Override
    public int compareTo(Position other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return "index " + index + (advances == 0 ? "" : " and " + advances + " later calls of advance");
    }
}
