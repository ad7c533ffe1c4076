package io.balsa.raft.values;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.sqlite.SqliteService;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.TypedStateMachine;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three replicas compare what commands write to a declared state and to SQLite. Each test first gives them no cause for an alarm. */
@Tag("long")
@Timeout(180)
final class ComparedValuesTest {

    record Visit(Set<String> tags, boolean storesNodeId) {}

    private static final Protocol<Visit, Boolean, String, String> PROTOCOL =
            JacksonCodec.protocol(Visit.class, Boolean.class, String.class, String.class);
    private static final int COMMANDS = 3100; // more than a period

    @TempDir
    private Path directory;

    @AutoClose
    private final Nodes nodes = new Nodes("shop").config(config -> config.forwardProposals(true));

    private final Map<Long, MemoryStorage> stores = new HashMap<>();

    static class Guests {
        final Map<String, Long> counts = new HashMap<>();
        Set<String> lastTags = Set.of();
        long noted;
    }

    static final class LaterGuests extends Guests {
        Optional<String> added = Optional.empty();
        String addedNull;
    }

    private static final class Book<G extends Guests> extends TypedStateMachine<Visit, Boolean, String, String> {
        private final State<G> guests;
        private final long id;

        Book(long id, G initial, Class<G> type) {
            super(PROTOCOL);
            this.id = id;
            guests = state(initial, JacksonCodec.of(type));
        }

        @Override
        protected Boolean execute(Visit visit) {
            visit.tags().forEach(tag -> guests.get().counts.merge(tag, 1L, Long::sum));
            guests.get().lastTags = visit.tags();
            guests.get().noted += visit.storesNodeId() ? id : 0;
            return true;
        }

        @Override
        protected String read(String query) {
            return guests.get().lastTags.toString();
        }
    }

    private RaftNode start(long id, StateMachine machine) {
        return nodes.start(nodes.builder(id, 3)
                .storage(stores.computeIfAbsent(id, _ -> new MemoryStorage()))
                .stateMachine(machine));
    }

    private void startAll(LongFunction<StateMachine> machines) {
        for (long id = 1; id <= 3; id++) {
            start(id, machines.apply(id));
        }
    }

    /** Returns the index before the first command. */
    private long visit(boolean storesNodeId) {
        RaftNode leader = nodes.leader();
        long before = leader.status().lastIndex();
        List<CompletableFuture<Boolean>> results = IntStream.range(0, COMMANDS)
                .mapToObj(i -> PROTOCOL.client(leader)
                        .propose(new Visit(Set.of("a" + i % 50, "b" + i % 7, "c"), storesNodeId)))
                .toList();
        results.forEach(result -> result.exceptionally(_ -> false).join()); // the leader may change
        return before;
    }

    private void assertFirstAlarmAfter(long index) {
        await().until(() -> nodes.all().stream().allMatch(node -> node.health().has(RaftHealth.Kind.REPLICAS_DIFFER)));
        assertThat(nodes.all()).allSatisfy(node -> {
            assertThat(node.metrics().firstDifferingIndex()).isGreaterThan(index);
            assertThat(node.divergences()).isEmpty();
        });
    }

    @Test
    void aStateIsComparedAcrossARestoreAndAddedFields() {
        startAll(id -> new Book<>(id, new Guests(), Guests.class));
        visit(false);
        nodes.get(3).readIndex().join();
        nodes.get(3).snapshots().trigger().join();
        nodes.stop(3);
        start(3, new Book<>(3, new LaterGuests(), LaterGuests.class));
        await().ignoreExceptions()
                .until(() -> PROTOCOL.client(nodes.get(3))
                        .read("")
                        .join()
                        .equals(PROTOCOL.client(nodes.get(1)).read("").join()));
        visit(false);

        assertFirstAlarmAfter(visit(true));
    }

    @Test
    void theParametersOfSqlitesWritesAreCompared() {
        startAll(id -> SqliteService.of(
                        PROTOCOL,
                        db -> db.createStatement().executeUpdate("CREATE TABLE visits (tag TEXT, noted INTEGER)"),
                        (db, visit) -> insert(db, visit, id),
                        (_, query) -> query)
                .stateMachine(directory.resolve(id + ".db")));
        visit(false);

        assertFirstAlarmAfter(visit(true));
    }

    /** Each node writes the same rows in its own way. It reads, deletes nothing, and fails a command, with parameters of its own. */
    private static Boolean insert(Connection db, Visit visit, long id) throws SQLException {
        boolean fails = visit.tags().contains("b3");
        try (PreparedStatement select = db.prepareStatement("SELECT ?");
                PreparedStatement insert =
                        db.prepareStatement("INSERT INTO visits VALUES (?, ?)" + (id == 3 ? " RETURNING tag" : ""))) {
            select.setLong(1, id);
            select.executeQuery().close();
            try (PreparedStatement idle = db.prepareStatement("DELETE FROM visits WHERE rowid = -?")) {
                idle.setLong(1, id);
                idle.executeUpdate();
            }
            List<String> tags = List.copyOf(visit.tags());
            for (String tag : id == 1 ? tags : tags.reversed()) {
                insert.setString(1, tag);
                insert.setObject(2, visit.storesNodeId() || fails ? id : id == 1 ? (Object) 0 : (Object) 0L);
                if (id == 2) {
                    insert.addBatch();
                } else if (insert.execute()) {
                    insert.getResultSet().close();
                }
            }
            if (id == 2) {
                insert.executeBatch();
            }
        }
        if (fails) {
            throw new CommandFailedException(1, "refused", null);
        }
        return true;
    }
}
