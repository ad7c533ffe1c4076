package io.balsa.raft.benchmarks.service;

import io.balsa.raft.StateMachine;
import io.balsa.raft.benchmarks.service.Orders.Change;
import io.balsa.raft.benchmarks.service.Orders.Order;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.rocksdb.RocksBatch;
import io.balsa.raft.rocksdb.RocksService;
import io.balsa.raft.rocksdb.RocksView;
import io.balsa.raft.sqlite.SqliteService;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;
import org.rocksdb.RocksDBException;

/** The order service on each store, with a slow query. Its state machines are not wrapped, so a node finds all that they offer. */
public final class ScannedOrders {

    /** The query that scans. Any other number is an order's id. */
    static final long SCAN = -1;

    private static final Codec<Long> KEYS = Codec.int64();
    private static final Codec<Order> ROWS = JacksonCodec.canonical(Order.class);

    private final boolean usesViews;
    private LongSummaryStatistics scannedRows = new LongSummaryStatistics();

    public ScannedOrders(boolean usesViews) {
        this.usesViews = usesViews;
    }

    public StateMachine inTable() {
        return new InTable();
    }

    public StateMachine inSqlite(Path file) {
        return new InSqlite().stateMachine(file);
    }

    public StateMachine inRocksDb(Path directory) {
        return new InRocksDb().stateMachine(directory);
    }

    /** The mean number of rows that the scans since the last call have decoded. */
    public synchronized double takeRowsPerScan() {
        double mean = scannedRows.getAverage();
        scannedRows = new LongSummaryStatistics();
        return mean;
    }

    private synchronized void count(long rows) {
        scannedRows.accept(rows);
    }

    /** Looks for the highest id for 200 ms, in as many passes as that takes. */
    private final class Scan {

        private static final int ROWS_PER_CLOCK_READING = 64;

        private final long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(200);
        private Order newest = Order.of(0);
        private long rows;
        private boolean isDone;

        /** Returns whether to continue. */
        boolean visit(Order order) {
            newest = order.id() > newest.id() ? order : newest;
            isDone = ++rows % ROWS_PER_CLOCK_READING == 0 && System.nanoTime() - endNanos >= 0;
            if (isDone) {
                count(rows);
            }
            return !isDone;
        }
    }

    private final class InTable extends TypedStateMachine<Change, Boolean, Long, Order> {

        private final StateTable<Long, Order> orders = declareTable("orders", KEYS, ROWS);

        InTable() {
            super(Orders.PROTOCOL);
        }

        @Override
        protected boolean readsConcurrently() {
            return usesViews;
        }

        @Override
        protected Boolean execute(Change change) {
            return Orders.carryOut(change, order -> orders.put(order.id(), order));
        }

        @Override
        protected Order read(Long id) {
            if (id != SCAN) {
                return orders.get(id).orElseThrow();
            }
            Scan scan = new Scan();
            while (!scan.isDone) {
                for (var row : orders.range()) {
                    if (!scan.visit(row.getValue())) {
                        break;
                    }
                }
            }
            return scan.newest;
        }
    }

    private final class InSqlite extends SqliteService<Change, Boolean, Long, Order> {

        InSqlite() {
            super(Orders.PROTOCOL);
        }

        @Override
        protected boolean readsConcurrently() {
            return usesViews;
        }

        @Override
        public void initialize(Connection db) throws SQLException {
            try (Statement create = db.createStatement()) {
                create.executeUpdate("CREATE TABLE orders (id INTEGER PRIMARY KEY, body BLOB NOT NULL)");
            }
        }

        @Override
        protected Boolean execute(Connection db, Change change) throws SQLException {
            try (PreparedStatement put = db.prepareStatement("INSERT OR REPLACE INTO orders VALUES (?, ?)")) {
                return Orders.carryOut(change, order -> {
                    put.setLong(1, order.id());
                    put.setBytes(2, ROWS.encode(order));
                    put.executeUpdate();
                });
            }
        }

        @Override
        protected Order read(Connection db, Long id) throws SQLException {
            if (id == SCAN) {
                return scan(db);
            }
            try (PreparedStatement get = db.prepareStatement("SELECT body FROM orders WHERE id = ?")) {
                get.setLong(1, id);
                try (ResultSet row = get.executeQuery()) {
                    row.next();
                    return ROWS.decode(row.getBytes(1));
                }
            }
        }

        private Order scan(Connection db) throws SQLException {
            Scan scan = new Scan();
            while (!scan.isDone) {
                try (Statement all = db.createStatement();
                        ResultSet rows = all.executeQuery("SELECT body FROM orders")) {
                    while (!scan.isDone && rows.next()) {
                        scan.visit(ROWS.decode(rows.getBytes(1)));
                    }
                }
            }
            return scan.newest;
        }
    }

    private final class InRocksDb extends RocksService<Change, Boolean, Long, Order> {

        InRocksDb() {
            super(Orders.PROTOCOL);
        }

        @Override
        protected boolean readsConcurrently() {
            return usesViews;
        }

        @Override
        protected Boolean execute(RocksBatch batch, Change change) throws RocksDBException {
            return Orders.carryOut(change, order -> batch.put(KEYS.encode(order.id()), ROWS.encode(order)));
        }

        @Override
        protected Order read(RocksView view, Long id) throws RocksDBException {
            if (id != SCAN) {
                return ROWS.decode(view.get(KEYS.encode(id)).orElseThrow());
            }
            Scan scan = new Scan();
            while (!scan.isDone) {
                view.scan(KEYS.encode(0L), (key, value) -> scan.visit(ROWS.decode(value)));
            }
            return scan.newest;
        }
    }
}
