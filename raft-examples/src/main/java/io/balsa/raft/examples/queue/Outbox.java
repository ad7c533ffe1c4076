package io.balsa.raft.examples.queue;

import io.balsa.raft.LeadershipListener;
import io.balsa.raft.RaftNode;
import io.balsa.raft.examples.queue.Jobs.Change;
import io.balsa.raft.examples.queue.Jobs.Delivered;
import io.balsa.raft.examples.queue.Jobs.Job;
import io.balsa.raft.examples.queue.Jobs.Reply;
import io.balsa.raft.examples.queue.Jobs.Rows;
import io.balsa.raft.examples.queue.Jobs.Table;
import io.balsa.raft.typed.TypedClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Posts the ids of completed jobs to a {@link Receiver} while this node leads, on one thread per term. A job leaves the outbox only after
 * its delivery, so the next leader may repeat that delivery.
 *
 * <p>Jobs that complete at the same log time are posted in the order of their ids.
 */
final class Outbox implements LeadershipListener {

    private static final Logger LOG = LoggerFactory.getLogger(Outbox.class);

    private final HttpClient http = HttpClient.newHttpClient();
    private final TypedClient<Change, Reply, Table, Rows> queue;
    private final HttpRequest.Builder requests;
    private @Nullable Thread sender;

    Outbox(RaftNode node, URI receiver) {
        queue = Jobs.PROTOCOL.client(node);
        requests = HttpRequest.newBuilder(receiver).timeout(Duration.ofSeconds(10));
    }

    @Override
    public void leadershipGained(long term) {
        sender = new Thread(() -> run(term), "outbox-" + term);
        sender.start();
    }

    @Override
    public void leadershipLost(long term) {
        Objects.requireNonNull(sender).interrupt();
    }

    private void run(long term) {
        try {
            while (!Thread.interrupted()) {
                var pending = queue.await(Table.OUTBOX, rows -> rows.count() > 0);
                try {
                    deliver(term, pending.get().first());
                } catch (IOException | ExecutionException e) {
                    Thread.sleep(1_000); // if the leadership has moved, an interrupt comes before the warning
                    LOG.warn("A delivery failed in term {}: {}; retrying", term, e.toString());
                } finally {
                    pending.cancel(false); // an interrupt alone leaves the watch running
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void deliver(long term, List<Job> jobs) throws IOException, InterruptedException, ExecutionException {
        String ids = jobs.stream().map(Job::id).collect(Collectors.joining("\n"));
        var request =
                requests.copy().header("Term", Long.toString(term)).POST(HttpRequest.BodyPublishers.ofString(ids));
        int status = http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
        if (status / 100 != 2) {
            throw new IOException("the receiver replied with status " + status);
        }
        queue.proposeInTerm(term, new Delivered(jobs.stream().map(Job::slot).toList()))
                .get();
    }
}
