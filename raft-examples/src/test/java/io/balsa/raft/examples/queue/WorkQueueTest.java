package io.balsa.raft.examples.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.Levels;
import io.balsa.raft.examples.queue.Jobs.Cancel;
import io.balsa.raft.examples.queue.Jobs.Change;
import io.balsa.raft.examples.queue.Jobs.Claim;
import io.balsa.raft.examples.queue.Jobs.Complete;
import io.balsa.raft.examples.queue.Jobs.Job;
import io.balsa.raft.examples.queue.Jobs.Reply;
import io.balsa.raft.examples.queue.Jobs.Retry;
import io.balsa.raft.examples.queue.Jobs.Rows;
import io.balsa.raft.examples.queue.Jobs.Submit;
import io.balsa.raft.examples.queue.Jobs.Table;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.typed.TypedClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The queue's rules, on one node. */
class WorkQueueTest {

    private static final int HOUR = 3_600_000;

    @RegisterExtension
    final RaftCluster<WorkQueue> cluster =
            RaftCluster.of(1, WorkQueue::new).customize(node -> node.applicationLevels(1, 3));

    private final TypedClient<Change, Reply, Table, Rows> queue = Jobs.PROTOCOL.client(cluster);

    @Test
    void workerGetsOnlyTheJobThatIsDue() throws InterruptedException {
        run(new Submit("late", "", HOUR));
        run(new Submit("soon", "", 20));

        assertThat(QueueClient.workOnce(queue, job -> {})).map(Job::id).contains("soon");
        assertThat(run(new Claim(HOUR))).isEmpty();
        assertThat(run(new Submit("late", "", 0))).isEmpty();
    }

    @Test
    void onlyTheLatestAttemptCompletesAJob() {
        run(new Submit("a", "", 0));
        abandonAJob();
        run(new Claim(HOUR));

        assertThat(run(new Complete("a", 1))).isEmpty();
        assertThat(run(new Complete("a", 2))).isPresent();
        assertThat(run(new Complete("a", 2))).isEmpty();
    }

    @Test
    void cancelNeedsTheSecondLevel() {
        run(new Submit("a", "", 0));
        assertThatThrownBy(() -> run(new Cancel("a"))).hasMessageContaining("balsa upgrade --application 2");

        activate(2);

        assertThat(run(new Cancel("a"))).isPresent();
        assertThat(run(new Claim(HOUR))).isEmpty();
    }

    @Test
    void retryNeedsTheThirdLevel() {
        activate(2);

        assertThatThrownBy(() -> run(new Retry("a"))).hasMessageContaining("balsa upgrade --application 3");
    }

    @ParameterizedTest
    @CsvSource({"1,b", "2,a", "3,a"})
    void abandonedJobGoesFirstFromTheSecondLevel(int level, String next) {
        activate(level);
        run(new Submit("a", "", 0));
        run(new Submit("b", "", 0));

        abandonAJob();

        assertThat(run(new Claim(HOUR))).map(Job::id).contains(next);
    }

    @Test
    void badCommandsAreRefused() {
        List<String> commands = List.of(
                "'Submit','id':null,'payload':'','delayMillis':0",
                "'Submit','id':'\\ud800','payload':'','delayMillis':0",
                "'Submit','id':'a','payload':null,'delayMillis':0",
                "'Submit','id':'a','payload':'','delayMillis':-1",
                "'Claim','leaseMillis':0",
                "'Complete','id':null,'attempt':1",
                "'Complete','id':'a','attempt':0",
                "'Delivered','slots':[null]",
                "'Delivered','slots':[{'time':0,'id':null}]",
                "'Cancel','id':null",
                "'Retry','id':null");
        activate(3);

        for (String command : commands) {
            byte[] json = ("{'@type':" + command + "}").replace('\'', '"').getBytes(UTF_8);
            assertThatThrownBy(cluster.propose(json)::join, command).hasMessageContaining("invalid command");
        }
    }

    @Test
    @Tag("long")
    void outboxRepeatsARefusedDelivery() throws IOException, InterruptedException {
        List<String> received = new CopyOnWriteArrayList<>();
        Receiver receiver = new Receiver(received::add);
        AtomicBoolean hasRefused = new AtomicBoolean();
        HttpServer server = Receiver.serve(0, exchange -> {
            if (hasRefused.getAndSet(true)) {
                receiver.handle(exchange);
            } else {
                exchange.sendResponseHeaders(503, -1);
                exchange.close();
            }
        });
        try {
            Jobs.PROTOCOL.whileLeading(cluster.node(1), new Outbox(HttpClient.newHttpClient(), uriOf(server))::deliver);

            run(new Submit("a", "", 0));
            QueueClient.workOnce(queue, job -> {});
            queue.await(Table.OUTBOX, rows -> rows.count() == 0).join();

            assertThat(received).containsExactly("a");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void receiverIgnoresRepetitionsAndDeposedLeaders() throws Exception {
        List<String> received = new CopyOnWriteArrayList<>();
        HttpServer server = Receiver.serve(0, new Receiver(received::add));
        try {
            var statuses = List.of(post(server, "1", "a"), post(server, "2", "a\nb"), post(server, "1", "c"));

            assertThat(statuses).containsExactly(204, 204, 409);
            assertThat(received).containsExactly("a", "b");
        } finally {
            server.stop(0);
        }
    }

    private static int post(HttpServer server, String term, String ids) throws Exception {
        var request = HttpRequest.newBuilder(uriOf(server))
                .header("Term", term)
                .POST(HttpRequest.BodyPublishers.ofString(ids));
        return HttpClient.newHttpClient()
                .send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private static URI uriOf(HttpServer server) {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private void abandonAJob() {
        long ready = queue.read(Table.READY).join().count();
        run(new Claim(1));
        queue.await(Table.READY, rows -> rows.count() == ready).join();
    }

    private void activate(int level) {
        cluster.node(1)
                .features()
                .activate(new Levels(Levels.LATEST_LIBRARY, level))
                .join();
    }

    private Optional<Job> run(Change change) {
        return queue.propose(change).join().job();
    }
}
