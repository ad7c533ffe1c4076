package io.balsa.raft.coordination;

import io.balsa.raft.coordination.Tables.KeyRow;
import io.balsa.raft.coordination.Tables.LeaseRow;
import io.balsa.raft.coordination.Tables.RequestRow;
import io.balsa.raft.coordination.inspect.Inspector;
import java.util.NavigableMap;

/**
 * The answer to a {@link Query.Inspection}, which {@link Inspector} reads. A page is small, so that it does not delay renewals on the
 * apply thread. It has a magic number, the rows, and a last byte that is 1 if more rows follow.
 *
 * <pre>
 * key:     key, value, long revision, long lease
 * lease:   long id, long time to live, long keys, long lock requests, byte revoked
 * request: lock name, value, long token, long lease, byte holds
 * </pre>
 */
final class Page {

    private static final int FULL_ROWS = 1_000;
    private static final int FULL_BYTES = 256 << 10;

    private final Tables tables;
    private final Encoder out = new Encoder().number(Inspector.PAGE_MAGIC);
    private int rows;

    private Page(Tables tables) {
        this.tables = tables;
    }

    static byte[] answer(Query.Inspection query, Tables tables) {
        Page page = new Page(tables);
        boolean hasMore = page.fill(query);
        return page.out.tag(hasMore ? 1 : 0).bytes();
    }

    /** Returns whether rows were left out, like the methods below. */
    private boolean fill(Query.Inspection query) {
        if (query instanceof Query.KeysAfter keys) {
            return addKeys(keys);
        } else if (query instanceof Query.LeasesBetween leases) {
            return addLeases(leases);
        }
        return addRequests((Query.RequestsAfter) query);
    }

    private boolean addKeys(Query.KeysAfter query) {
        String successor = query.key() + Character.MIN_VALUE;
        for (KeyRow key : tables.keysFrom(later(query.prefix(), successor))) {
            if (!key.key().startsWith(query.prefix())) {
                break;
            } else if (isFull()) {
                return true;
            }
            newRow().text(key.key()).text(key.value()).number(key.revision()).number(key.lease());
        }
        return false;
    }

    private boolean addLeases(Query.LeasesBetween query) {
        for (LeaseRow lease : tables.leasesFrom(query.first())) {
            if (lease.id() > query.last()) {
                break;
            } else if (isFull()) {
                return true;
            }
            newRow().number(lease.id())
                    .number(lease.timeToLiveMillis())
                    .number(tables.keyCountOf(lease.id()))
                    .number(tables.requestCountOf(lease.id()))
                    .tag(tables.isRevoked(lease.id()) ? 1 : 0);
        }
        return false;
    }

    /** Splits only a queue that is larger than a page, because a handover between two pages would show two holders. */
    private boolean addRequests(Query.RequestsAfter query) {
        for (NavigableMap<Long, RequestRow> queue : tables.queuesFrom(later(query.prefix(), query.name()))) {
            RequestRow holder = queue.firstEntry().getValue();
            if (!holder.name().startsWith(query.prefix())) {
                break;
            } else if (isFull()) {
                return true;
            }
            int start = out.size();
            long listedToken = holder.name().equals(query.name()) ? query.token() : 0;
            for (RequestRow request : queue.tailMap(listedToken, false).values()) {
                if (out.size() - start >= FULL_BYTES) {
                    return true;
                }
                newRow().text(request.name())
                        .text(request.value())
                        .number(request.token())
                        .number(request.lease())
                        .tag(request.token() == holder.token() ? 1 : 0);
            }
        }
        return false;
    }

    private boolean isFull() {
        return rows >= FULL_ROWS || out.size() >= FULL_BYTES;
    }

    private Encoder newRow() {
        rows++;
        return out;
    }

    private static String later(String one, String other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
