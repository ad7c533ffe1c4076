package io.balsa.raft.examples.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.examples.queue.Jobs.Submit;
import io.balsa.raft.examples.queue.Jobs.Table;
import io.balsa.raft.server.RaftServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Scanner;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * A {@link QueueServer} that also reads and writes through its own node. Those calls never retry, so they show failures that a remote client
 * hides. One line of input starts them, and the next ends them. Its arguments are the server's, and its release.
 */
final class LoadedServer {

    static final int SNAPSHOT_ENTRIES = 100;

    private LoadedServer() {}

    public static void main(String[] args) throws IOException {
        int release = Integer.parseInt(args[2]);
        try (var server = new RaftServer(Path.of(args[0]), Long.parseLong(args[1]))) {
            server.node().applicationLevels(1, release == 1 ? 1 : 3);
            RaftNode node = QueueServer.start(server, release == 1 ? new FirstWorkQueue() : new WorkQueue());
            node.snapshots().thresholds(SNAPSHOT_ENTRIES, 1 << 20, SNAPSHOT_ENTRIES / 4);
            Thread.ofPlatform().daemon().start(() -> load(node));
            node.terminated().join();
        }
    }

    private static void load(RaftNode node) {
        var queue = Jobs.PROTOCOL.client(node);
        Scanner input = new Scanner(System.in, UTF_8);
        String prefix = input.nextLine();
        AtomicLong ids = new AtomicLong();
        ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
        repeat(threads, 20, () -> "Read " + queue.read(Table.JOBS).join().count());
        repeat(threads, 200, () -> {
            Submit submit = new Submit(prefix + ids.incrementAndGet(), "local", 0);
            return "Submitted "
                    + queue.propose(submit).join().job().orElseThrow().id();
        });
        input.nextLine();
        threads.shutdown();
        await().forever().until(threads::isTerminated);
        System.out.println("Unloaded");
    }

    private static void repeat(ScheduledExecutorService threads, long pauseMillis, Supplier<String> request) {
        Runnable reported = () -> {
            try {
                System.out.println(request.get());
            } catch (RuntimeException e) {
                System.out.println("Failed " + e);
            }
        };
        var _ = threads.scheduleWithFixedDelay(reported, 0, pauseMillis, TimeUnit.MILLISECONDS);
    }
}
