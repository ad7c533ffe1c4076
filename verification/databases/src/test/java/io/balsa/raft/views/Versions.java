package io.balsa.raft.views;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.views.Store.Rows;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Each command writes the next version into several rows. A query returns that version. Both pause at random between the rows. */
record Versions(Runnable onQueryBesideCommands) implements Store.Program {

    /** The answer of a query whose rows differ, or do not belong to its application level. */
    static final long MIXED = -1;

    private static final int ROWS = 8;
    private static final long SPACING =
            101; // the other rows lie between, so that the versions are in several tree nodes
    private static final long LEVEL = -1;

    /** Pauses in one of so many calls. */
    static void pause(int oneIn, long maxMillis) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        if (random.nextInt(oneIn) == 0) {
            LockSupport.parkNanos(random.nextLong(TimeUnit.MILLISECONDS.toNanos(maxMillis)));
        }
    }

    @Override
    public long execute(Rows rows, long command) {
        long next = rows.get(0) + 1;
        for (int row = 0; row < ROWS; row++) {
            rows.put(row * SPACING, next);
            pause(400, 2);
        }
        rows.put(next % ROWS * SPACING + 1 + next % (SPACING - 1), next);
        return next;
    }

    @Override
    public void levelChanged(Rows rows, int level) {
        long version = rows.get(0);
        rows.put(0, MIXED);
        rows.put(LEVEL, level);
        pause(1, 20);
        rows.put(0, version);
    }

    @Override
    public long read(Rows rows, long query) {
        if (Thread.currentThread().getName().startsWith("balsa-query")) {
            onQueryBesideCommands.run();
        }
        pause(100, 20); // between taking the view and reading the first row
        long version = rows.get(0);
        for (int row = 1; row < ROWS; row++) {
            pause(400, 5);
            if (rows.get(row * SPACING) != version) {
                return MIXED;
            }
        }
        return Math.max(1, rows.get(LEVEL)) == ApplicationLevel.current() ? version : MIXED;
    }
}
