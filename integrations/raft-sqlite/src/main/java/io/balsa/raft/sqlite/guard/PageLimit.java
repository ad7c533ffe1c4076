package io.balsa.raft.sqlite.guard;

import io.balsa.raft.sqlite.jdbc.Sqlite;
import io.balsa.raft.sqlite.rules.Hazard;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Lifts {@code PRAGMA max_page_count} from library level 4. Page counts differ between replicas, so a command that reached the limit
 * could only stop its node. Not thread-safe.
 */
public final class PageLimit {

    private final Connection db;
    private final Strictness strictness;
    private final boolean configured;
    private boolean lifted;

    /** @param db just configured */
    public PageLimit(Connection db, Strictness strictness) throws SQLException {
        this.db = db;
        this.strictness = strictness;
        configured = read() < Sqlite.NO_PAGE_LIMIT;
    }

    public void lift() throws SQLException {
        if (!lifted && read() < Sqlite.NO_PAGE_LIMIT) {
            strictness.warn(new Hazard("PRAGMA max_page_count", Hazard.Reason.SKIPPED).toString());
            set(Sqlite.NO_PAGE_LIMIT);
        }
        lifted = true;
    }

    /**
     * Lifts the limit for the adapter's records, and returns the value for {@link #resume}. After a restart they can be written before
     * any work shows the library level, to a file that has outgrown the limit.
     */
    public long suspend() throws SQLException {
        if (lifted || !configured) {
            return Sqlite.NO_PAGE_LIMIT;
        }
        long limit = read();
        set(Sqlite.NO_PAGE_LIMIT);
        return limit;
    }

    public void resume(long limit) throws SQLException {
        if (limit != Sqlite.NO_PAGE_LIMIT) {
            set(limit);
        }
    }

    private long read() throws SQLException {
        return Sqlite.number(db, "PRAGMA max_page_count");
    }

    private void set(long limit) throws SQLException {
        Sqlite.execute(db, "PRAGMA max_page_count = " + limit);
    }
}
