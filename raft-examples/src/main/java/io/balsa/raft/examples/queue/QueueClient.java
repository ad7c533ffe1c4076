package io.balsa.raft.examples.queue;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftException;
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
import io.balsa.raft.remote.ClientTls;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.typed.TypedClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** The remote side: it submits, cancels, counts or works on jobs, and lists or retries the parked jobs. */
final class QueueClient {

    private static final int LEASE_MILLIS = 30_000;
    private static final Map<String, Integer> ARGUMENTS =
            Map.of("submit", 6, "cancel", 4, "count", 3, "work", 3, "parked", 3, "retry", 4);

    public static void main(String[] args) throws IOException, InterruptedException {
        String token = System.getenv("BALSA_TOKEN");
        if (token == null || args.length < 3 || args.length != ARGUMENTS.getOrDefault(args[2], 0)) {
            System.err.println("Usage: BALSA_TOKEN=... QueueClient URLS AUTHORITIES"
                    + " (submit ID PAYLOAD DELAY_MILLIS | cancel ID | count | work | parked | retry ID)");
            System.exit(2);
            return;
        }
        try (RaftClient client = connect(args[0], Path.of(args[1]), token)) {
            var queue = client.typed(Jobs.PROTOCOL);
            switch (args[2]) {
                case "submit" ->
                    print(
                            queue.call(new Submit(args[3], args[4], Integer.parseInt(args[5]))),
                            "the id is in use, or the queue is full");
                case "cancel" -> print(queue.call(new Cancel(args[3])), "no unfinished job has this id");
                case "count" ->
                    queue.follow(Table.JOBS, rows -> System.out.println(rows.count() + " unfinished"))
                            .join();
                case "parked" -> {
                    Rows parked = queue.ask(Table.PARKED);
                    System.out.println(parked.count() + " parked");
                    parked.first().forEach(System.out::println);
                }
                case "retry" -> print(queue.call(new Retry(args[3])), "no parked job has this id");
                default -> work(queue);
            }
        } catch (RaftException | CompletionException | IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(1);
        }
    }

    static RaftClient connect(String urls, Path authorities, String token) throws IOException {
        return RaftClient.builder()
                .cluster("queue")
                .seeds(urls.split(",", -1))
                .tls(ClientTls.trusting(authorities))
                .token(token)
                .build();
    }

    private static void print(Reply reply, String refusal) {
        System.out.println(reply.job().orElseThrow(() -> new IllegalArgumentException(refusal)));
    }

    private static void work(TypedClient<Change, Reply, Table, Rows> queue) throws InterruptedException {
        while (true) {
            try {
                workOnce(queue, job -> System.out.println("Working on " + job.payload()));
            } catch (RaftException e) {
                if (e instanceof ProposalRefusedException refused
                        && !refused.reason().isRetryable()) {
                    throw e;
                }
                System.err.println(e.getMessage() + "; a claimed job returns when its lease ends");
            }
        }
    }

    /** Waits for a job, runs it and returns it. Empty if another worker was faster, or the job was cancelled. */
    static Optional<Job> workOnce(TypedClient<Change, Reply, Table, Rows> queue, Consumer<Job> task)
            throws InterruptedException {
        queue.ask(Table.READY, rows -> rows.count() > 0);
        Optional<Job> claimed = queue.call(new Claim(LEASE_MILLIS)).job();
        if (claimed.isEmpty()) {
            return claimed;
        }
        Job job = claimed.get();
        task.accept(job);
        return queue.call(new Complete(job.id(), job.attempt())).job();
    }
}
