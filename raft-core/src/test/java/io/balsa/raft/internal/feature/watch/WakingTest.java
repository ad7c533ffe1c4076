package io.balsa.raft.internal.feature.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.TimedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("WakingTest: A write to a typed state machine")
class WakingTest {

    private static final long MILLISECOND = 1_000_000;
    private static final List<String> NAMES =
            List.of("a", "aa", "aab", "ab", "aba", "abb", "b", "ba", "bab", "c", "c\uffff", "c\uffffa", "d");
    private static final String FIELD = "field";
    private static final int QUEUED = 100;

    private final Shelves shelves = new Shelves();
    private final List<String> evaluated = new ArrayList<>();
    private long queryNanos;

    @AutoClose
    private final WatchedNode node = new WatchedNode(new Wrapper(), this::answer);

    /** Hides the state machine from its node. */
    private final class Wrapper implements TimedStateMachine {
        @Override
        public byte[] apply(Command command) {
            return shelves.apply(command);
        }

        @Override
        public long nextDeadline() {
            return shelves.nextDeadline();
        }

        @Override
        public void advance(long now) {
            shelves.advance(now);
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            return shelves.snapshot();
        }

        @Override
        public void restore(InputStream in) throws IOException {
            shelves.restore(in);
        }
    }

    WakingTest() {
        node.apply("set a"); // a wrapped state machine finds its node in its first change
    }

    private byte[] answer(byte[] query) {
        evaluated.add(new String(query, UTF_8));
        node.nowNanos += queryNanos;
        return shelves.query(query);
    }

    private Watch<String> watch(String query) {
        return node.watch(query, node.read(query));
    }

    private Watch<String> parked(String query) {
        Watch<String> watch = watch(query);
        node.work();
        evaluated.clear();
        return watch;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    @DisplayName("wakes each watch whose answer it changes, and leaves only a field to the sweep")
    @Tag("long")
    void model(long seed) throws IOException {
        Random random = new Random(seed);
        List<String> queries = queries(random);
        Map<String, Watch<String>> watches = new HashMap<>();
        Map<String, String> known = new HashMap<>();
        byte[] snapshot = node.snapshot();

        for (int step = 0; step < 150; step++) {
            for (String query : queries) {
                if (!watches.containsKey(query) || watches.get(query).isDone()) {
                    known.put(query, node.read(query));
                    watches.put(query, node.watch(query, known.get(query)));
                }
            }
            node.work();
            watches.get(pick(random, queries)).cancel(false);
            node.watches.collect();
            switch (random.nextInt(20)) {
                case 0 -> snapshot = node.snapshot();
                case 1 -> node.restore(snapshot);
                case 2, 3 -> node.application.advance(1, 1);
                default -> node.apply(command(random));
            }
            boolean sweeps = random.nextInt(5) == 0;
            if (sweeps) {
                node.startSweep();
            }
            node.work();

            for (String query : queries) {
                Watch<String> watch = watches.get(query);
                if (!watch.isCancelled() && (sweeps || !query.equals(FIELD))) {
                    assertThat(watch.getNow(known.get(query))).as(query).isEqualTo(node.read(query));
                }
            }
        }
    }

    private static List<String> queries(Random random) {
        List<String> queries =
                new ArrayList<>(List.of("size", "note", "noted", "prefix ", FIELD, "pairs a", "letter b"));
        NAMES.forEach(name -> queries.add("prefix " + name));
        for (String kind : List.of("get", "contains", "last", "page", "from", "between aa", "get a b")) {
            IntStream.range(0, 3).forEach(i -> queries.add(kind + " " + pick(random, NAMES)));
        }
        for (String kind : List.of("colour", "no-colour", "first-colour")) {
            IntStream.range(0, 3).forEach(i -> queries.add(kind + " " + random.nextInt(4)));
        }
        queries.add("get " + "x ".repeat(20) + String.join(" ", NAMES));
        return queries;
    }

    private static String command(Random random) {
        List<String> steps = new ArrayList<>();
        do {
            String kind = pick(random, List.of("put", "put", "put", "put", "remove", "pair", "set"));
            steps.add(kind + " " + pick(random, NAMES) + " " + random.nextInt((int) Shelves.WITHOUT_INDEX_KEY * 5));
        } while (random.nextInt(3) == 0);
        return String.join(";", steps) + pick(random, List.of("", "", "", "", ";fail", ";append a"));
    }

    private static String pick(Random random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @Test
    @DisplayName("wakes no watch of other keys, index keys, tables or the declared state")
    void wakesNoOther() {
        List.of("get a", "get b", "prefix a", "prefix aa", "between a b", "colour 1", "colour 2", "pairs a", "note")
                .forEach(query -> assertThat(parked(query)).isNotDone());

        node.apply("put a 1");
        node.work();

        assertThat(evaluated).containsExactlyInAnyOrder("get a", "prefix a", "colour 1");
    }

    @Test
    @DisplayName("wakes the readers of an index when a row loses its key, and when it regains it")
    void unreadableIndex() {
        Watch<String> broken = parked("colour 2");
        node.apply("put a " + Shelves.WITHOUT_INDEX_KEY);
        node.work();
        Watch<String> repaired = parked("colour 2");
        node.apply("remove a");
        node.work();

        assertThat(broken).isCompletedWithValue("unreadable");
        assertThat(repaired).isCompletedWithValue("[]");
    }

    @Test
    @DisplayName("to any key wakes a query that has looked up many")
    void manyLookups() {
        String query = "get " + "x ".repeat(1000) + "y";
        assertThat(parked(query)).isNotDone();

        node.apply("put a 1");
        node.work();

        assertThat(evaluated).containsExactly(query);
    }

    @Test
    @DisplayName("wakes a watch ahead of the renewals, even if its own renewal arrives after the write")
    void aheadOfRenewals() {
        Watch<String> waiting = parked("get a");
        Watch<String> ended = parked("get b");
        ended.cancel(false);
        node.work();
        IntStream.range(0, 1000).forEach(i -> assertThat(watch("get x" + i)).isNotDone());
        String known = node.read("get b");
        queryNanos = MILLISECOND / 20;

        node.apply("put a 1;put b 2");
        Watch<String> renewed = node.watch("get b", known);
        node.serveOnce();

        assertThat(waiting).isCompletedWithValue("[Optional[1]]");
        assertThat(renewed).isCompletedWithValue("[Optional[2]]");
    }

    @Test
    @DisplayName("wakes a renewal that arrives after another watch of its query has got the change")
    void renewalAfterTheWakeUp() {
        String known = node.read("get a");
        Watch<String> other = parked("get a");
        queueRenewals();
        node.apply("put a 1");
        node.serveOnce();
        assertThat(other).isCompletedWithValue("[Optional[1]]");

        Watch<String> renewed = node.watch("get a", known);
        node.serveOnce();

        assertThat(renewed).isCompletedWithValue("[Optional[1]]");
    }

    @Test
    @DisplayName("leaves an outdated watch to the sweep if no write can wake its query")
    void outdatedWatchOfAField() {
        assertThat(parked(FIELD)).isNotDone();
        queueRenewals();

        Watch<String> outdated = node.watch(FIELD, "old");
        node.serveOnce();
        assertThat(evaluated).doesNotContain(FIELD);
        node.work();

        assertThat(outdated).isCompletedWithValue(node.read(FIELD));
    }

    @Test
    @DisplayName("reaches a new watch in its turn, although its client keeps resending it behind other watches")
    void resentWatch() {
        String known = node.read("get a");
        queueRenewals();
        Watch<String> resent = node.watch("get a", known);
        node.apply("put a 1");
        evaluated.clear();

        for (int i = 0; i < QUEUED && !resent.isDone(); i++) {
            resent.cancel(false);
            node.watches.collect();
            for (int other = 0; other < 5; other++) {
                assertThat(node.watch("get y" + i + "-" + other, "old")).isNotDone();
            }
            resent = node.watch("get a", known);
            node.nowNanos += node.watches.nanosToDeadline();
            node.serveOnce();
        }

        assertThat(evaluated.indexOf("get a")).isEqualTo(QUEUED);
        assertThat(resent).isCompletedWithValue("[Optional[1]]");
    }

    /** Their evaluations take many slices. */
    private void queueRenewals() {
        IntStream.range(0, QUEUED).forEach(i -> assertThat(watch("get x" + i)).isNotDone());
        queryNanos = MILLISECOND / 20;
    }

    @Test
    @DisplayName("that wakes watches all the time takes a tenth of the thread, and leaves the sweep its own")
    @Tag("long")
    void sweepKeepsItsRate() {
        node.apply("put a 0");
        IntStream.range(0, 400).forEach(i -> assertThat(parked("get x" + i)).isNotDone());
        IntStream.range(0, 20)
                .forEach(i -> assertThat(parked("contains a" + i + " a")).isNotDone());

        writeForASecond();

        assertThat(nanosOf("get")).isBetween(90 * MILLISECOND, 101 * MILLISECOND);
        assertThat(nanosOf("contains")).isBetween(90 * MILLISECOND, 106 * MILLISECOND);
    }

    @Test
    @DisplayName("that ends watches all the time leaves the sweep its rate, although they are renewed")
    @Tag("long")
    void renewalsSpareTheSweep() {
        IntStream.range(0, 400).forEach(i -> assertThat(parked("get x" + i)).isNotDone());
        Map<String, Watch<String>> busy = new LinkedHashMap<>();
        IntStream.range(0, 20).forEach(i -> busy.put("prefix " + i + " a", parked("prefix " + i + " a")));
        queryNanos = MILLISECOND / 20;

        for (int write = 0; write < 52; write++) {
            if (write == 12) {
                evaluated.clear(); // the budgets have used up their credit, and a second follows
            }
            node.apply("put a " + (100 + write));
            for (long end = node.nowNanos + 25 * MILLISECOND; node.nowNanos < end; node.nowNanos += MILLISECOND / 5) {
                node.startSweep();
                node.serveOnce();
                busy.replaceAll((query, watch) -> watch.isDone() ? node.watch(query, watch.join()) : watch);
            }
        }
        long sweepNanos = nanosOf("get");
        node.apply("put a 1");
        node.work();

        assertThat(sweepNanos).isBetween(90 * MILLISECOND, 101 * MILLISECOND);
        assertThat(busy.values()).allMatch(Watch::isDone);
    }

    @Test
    @DisplayName("to a table that many watches scan in vain leaves them to the sweep, and delays no other watch")
    @Tag("long")
    void busyTable() {
        node.apply("put a 0");
        IntStream.range(0, 400).forEach(i -> assertThat(parked("size " + i)).isNotDone());
        Watch<String> other = parked("get b");

        writeForASecond();
        long scanNanos = nanosOf("size");
        node.apply("put b 1");
        node.serveOnce();

        assertThat(scanNanos).isBetween(90 * MILLISECOND, 101 * MILLISECOND);
        assertThat(other).isCompletedWithValue("[Optional[1]]");
    }

    /** First uses up the credit of the budgets. */
    private void writeForASecond() {
        queryNanos = MILLISECOND / 20;
        node.apply("put a 0");
        node.work();
        writeFor(300 * MILLISECOND);
        evaluated.clear();
        writeFor(1000 * MILLISECOND);
    }

    private void writeFor(long nanos) {
        for (long start = node.nowNanos; node.nowNanos - start < nanos; node.nowNanos += MILLISECOND / 5) {
            node.apply("put a 0");
            node.startSweep();
            node.serveOnce();
        }
    }

    private long nanosOf(String kind) {
        return queryNanos
                * evaluated.stream().filter(query -> query.startsWith(kind)).count();
    }

    @Test
    @DisplayName("wakes no watch of another node, whose thread must not share its ranges")
    void otherNode() {
        try (WatchedNode other = new WatchedNode(new Shelves(), shelves)) {
            Watch<String> foreign = other.watch("get a", node.read("get a"));
            other.work();

            node.apply("put a 1");
            other.work();
            assertThat(foreign).isNotDone();
            other.startSweep();
            other.work();

            assertThat(foreign).isCompletedWithValue("[Optional[1]]");
        }
    }
}
