package io.balsa.raft.examples.queue;

import static org.awaitility.Awaitility.await;

import io.balsa.raft.examples.queue.Jobs.Claim;
import io.balsa.raft.examples.queue.Jobs.Job;
import io.balsa.raft.examples.queue.Jobs.Submit;
import io.balsa.raft.examples.queue.Jobs.Table;
import io.balsa.raft.remote.RaftClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** A remote producer and remote workers. The producer also abandons claims, as a worker that dies would. No request may fail. */
final class RemoteLoad implements AutoCloseable {

    private static final int WORKERS = 4;

    final Queue<String> submitted = new ConcurrentLinkedQueue<>();
    final Queue<Job> completed = new ConcurrentLinkedQueue<>();

    private final RaftClient client;
    private final ExecutorService threads = Executors.newFixedThreadPool(WORKERS + 1);
    private final List<CompletableFuture<Void>> workers = new ArrayList<>();
    private final CompletableFuture<Void> producer;
    private volatile boolean producing = true;

    /** Takes ownership of the client. */
    RemoteLoad(RaftClient client) {
        this.client = client;
        producer = CompletableFuture.runAsync(this::produce, threads);
        for (int i = 0; i < WORKERS; i++) {
            workers.add(CompletableFuture.runAsync(this::work, threads));
        }
    }

    private void produce() {
        var queue = client.typed(Jobs.PROTOCOL);
        Random random = new Random(1);
        for (int number = 0; producing; number++) {
            queue.await(Table.JOBS, rows -> rows.count() < 6).join();
            Submit submit = new Submit("remote-" + number, "remote", random.nextInt(2) * random.nextInt(1_000));
            submitted.add(queue.propose(submit).join().job().orElseThrow().id());
            if (number % 10 == 0) {
                queue.propose(new Claim(100)).join();
            }
        }
    }

    private void work() {
        try {
            while (!threads.isShutdown()) {
                QueueClient.workOnce(client.typed(Jobs.PROTOCOL), job -> {}).ifPresent(completed::add);
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Waits for this many completions in all, and throws if a request has failed. */
    void awaitCompleted(int count) {
        await().atMost(Duration.ofMinutes(2)).until(() -> {
            Stream.concat(workers.stream(), Stream.of(producer))
                    .filter(CompletableFuture::isDone)
                    .forEach(CompletableFuture::join);
            return completed.size() >= count;
        });
    }

    void stopProducing() {
        producing = false;
        producer.join();
    }

    @Override
    public void close() {
        threads.shutdown();
        client.close();
    }
}
