package io.balsa.raft.internal.runtime.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.runtime.agent.QueryThreads;
import io.balsa.raft.internal.runtime.agent.ThreadShare;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Replicas with two threads each, one of them for slow queries. A query that starts the pool's threads runs beside theirs. */
final class QueryRunnersTest {

    private final Queue<Runnable> starting = new ArrayDeque<>();
    private final ThreadShare share = new ThreadShare(2);
    private final List<String> events = new ArrayList<>();
    private final QueryRunners replica = newReplica();
    private long nowNanos = 1;

    private QueryRunners newReplica() {
        return new QueryRunners(new QueryThreads(starting::add, 2, share), Runnable::run, () -> nowNanos);
    }

    private void startThreads() {
        while (!starting.isEmpty()) {
            starting.remove().run();
        }
    }

    /** Reads a row every 50 ms. After the last row it runs an action, and then returns. */
    private final class Query implements QueryRunners.Task {
        private final String name;
        private final QueryRunners runners;
        private final int rows;
        private final Runnable atEnd;
        private boolean isAbandoned;

        Query(String name, QueryRunners runners, int rows, Runnable atEnd) {
            this.name = name;
            this.runners = runners;
            this.rows = rows;
            this.atEnd = atEnd;
        }

        @Override
        public void run(QueryRunners.Turn turn) {
            if (isAbandoned) {
                events.add(name + " released");
                return;
            }
            for (int row = 0; row < rows; row++) {
                nowNanos += TimeUnit.MILLISECONDS.toNanos(50);
                if (turn.onRead()) {
                    events.add(name + " displaced");
                    assertThat(runners.postpone(this)).isTrue();
                    return;
                }
            }
            atEnd.run();
            events.add(name + " answered");
        }

        @Override
        public boolean isAbandoned() {
            return isAbandoned;
        }

        @Override
        public void abort() {
            events.add(name + " aborted");
        }
    }

    private Query offer(String name, QueryRunners runners, int rows, Runnable atEnd) {
        Query query = new Query(name, runners, rows, atEnd);
        assertThat(runners.offer(query)).isTrue();
        return query;
    }

    private Query report(String name, QueryRunners runners) {
        return offer(name, runners, 10, () -> {});
    }

    private void lookUp(QueryRunners runners) {
        offer("lookup", runners, 1, () -> {});
    }

    /** Runs the action, and the threads that it starts, while a slow query of this replica has not returned. */
    private void besideSlowQuery(String name, QueryRunners runners, Runnable action) {
        offer(name, runners, 10, () -> {
            action.run();
            startThreads();
        });
        startThreads();
    }

    @Test
    void aSlowQueryKeepsTheLastThreadWhileNoOtherQueryWaits() {
        besideSlowQuery("first", replica, () -> report("second", replica));

        assertThat(events).containsExactly("second answered", "first answered");
    }

    @Test
    void aSlowQueryLeavesTheLastThreadToALookupAndRunsAgainLater() {
        besideSlowQuery("first", replica, () -> {
            report("second", replica);
            lookUp(replica);
        });

        assertThat(events).containsExactly("second displaced", "lookup answered", "first answered", "second answered");
    }

    @Test
    void aLookupDoesNotWaitUntilEveryEarlierReportHasBeenTried() {
        besideSlowQuery("first", replica, () -> {
            List.of("a", "b", "c", "d").forEach(name -> report(name, replica));
            lookUp(replica);
        });

        assertThat(events).startsWith("a displaced", "lookup answered");
        assertThat(events).filteredOn(event -> event.endsWith("answered")).hasSize(6);
        assertThat(events).doesNotHaveDuplicates();
    }

    @Test
    void slowQueriesOfManyReplicasKeepToThePoolsShare() {
        besideSlowQuery(
                "first", replica, () -> besideSlowQuery("second", newReplica(), () -> report("third", newReplica())));

        assertThat(events).containsExactly("third displaced", "second answered", "third answered", "first answered");
    }

    @Test
    void anAbandonedQueryIsReleasedWhileTheSlowOnesLast() {
        besideSlowQuery("first", replica, () -> {
            Query second = report("second", replica);
            lookUp(replica);
            startThreads();
            second.isAbandoned = true;
            List.of("third", "fourth").forEach(name -> report(name, replica));
        });

        assertThat(events).containsSubsequence("second displaced", "second released", "first answered");
    }

    @Test
    void aStopFailsTheDisplacedQueries() {
        besideSlowQuery("first", replica, () -> {
            report("second", replica);
            lookUp(replica);
            startThreads();
            replica.stop();
        });

        assertThat(events).contains("second displaced", "second aborted").doesNotContain("second answered");
    }
}
