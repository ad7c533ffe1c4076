package io.balsa.raft.examples.queue;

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
import java.util.stream.Collectors;

/** Posts the ids of completed jobs to a {@link Receiver}. A job leaves the outbox after its delivery, so the next leader may repeat that. */
record Outbox(HttpClient http, URI receiver) {

    void deliver(TypedClient<Change, Reply, Table, Rows> queue, long term) throws IOException, InterruptedException {
        List<Job> jobs = queue.ask(Table.OUTBOX, rows -> rows.count() > 0).first();
        post(term, jobs);
        queue.call(new Delivered(jobs.stream().map(Job::slot).toList()));
    }

    private void post(long term, List<Job> jobs) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(receiver)
                .timeout(Duration.ofSeconds(10))
                .header("Term", Long.toString(term))
                .POST(HttpRequest.BodyPublishers.ofString(
                        jobs.stream().map(Job::id).collect(Collectors.joining("\n"))));
        int status = http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
        if (status / 100 != 2) {
            throw new IOException("the receiver replied with status " + status);
        }
    }
}
