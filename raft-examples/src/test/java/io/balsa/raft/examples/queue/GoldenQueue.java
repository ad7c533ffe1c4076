package io.balsa.raft.examples.queue;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.examples.queue.Jobs.Cancel;
import io.balsa.raft.examples.queue.Jobs.Change;
import io.balsa.raft.examples.queue.Jobs.Claim;
import io.balsa.raft.examples.queue.Jobs.Complete;
import io.balsa.raft.examples.queue.Jobs.Job;
import io.balsa.raft.examples.queue.Jobs.Reply;
import io.balsa.raft.examples.queue.Jobs.Rows;
import io.balsa.raft.examples.queue.Jobs.Submit;
import io.balsa.raft.examples.queue.Jobs.Table;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.typed.TypedClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Writes the data of {@link GoldenQueueTest}. Run it with a release's {@code kvstore.jar} before the test classes on the class path, first
 * as {@code write DIRECTORY}. Zip that directory as {@code data.zip}, and then run {@code claim DIRECTORY FILE} for {@code claims.txt}.
 */
final class GoldenQueue {

    static final int READY_JOBS = 41;
    static final int HOUR = 3_600_000;

    private GoldenQueue() {}

    public static void main(String[] args) throws IOException {
        try (RaftNode node = start(Path.of(args[1]), 2)) {
            var queue = Jobs.PROTOCOL.client(node);
            if (args[0].equals("write")) {
                write(node, queue);
            } else {
                List<String> claims = new ArrayList<>();
                for (int claim = 0; claim < READY_JOBS; claim++) {
                    claims.add(run(queue, new Claim(HOUR)).id());
                }
                Files.write(Path.of(args[2]), claims);
            }
        }
    }

    /** Starts the only node, and waits until it leads. */
    static RaftNode start(Path data, int highestLevel) {
        RaftNode node = RaftNode.builder()
                .cluster("queue")
                .id(1)
                .member(1, "http://127.0.0.1:7001")
                .stateMachine(new WorkQueue())
                .applicationLevels(1, highestLevel)
                .storage(FileStorage.open(data))
                .transport(HttpTransport.builder().listen("127.0.0.1:0").build())
                .build();
        CompletableFuture<Long> leads = new CompletableFuture<>();
        node.onLeadership(leads::complete);
        node.start();
        leads.join();
        return node;
    }

    /** Writes a snapshot, and a log after it. Many jobs share a log time, and their ids descend. */
    private static void write(RaftNode node, TypedClient<Change, Reply, Table, Rows> queue) {
        node.features().activate(new Levels(Levels.LATEST_LIBRARY, 2)).join();
        submitInEveryState(queue);
        submitTogether(queue, "snapshot");
        node.snapshots().trigger().join();

        submitTogether(queue, "log");
        run(queue, new Submit("log-delayed", "payload", HOUR));
        run(
                queue,
                new Cancel(run(queue, new Submit("log-cancelled", "payload", 0)).id()));
        Job done = run(queue, new Claim(HOUR));
        run(queue, new Complete(done.id(), done.attempt()));
        for (int attempt = 1; attempt <= 7; attempt++) {
            run(queue, new Claim(1));
            queue.await(Table.READY, rows -> rows.count() == READY_JOBS).join();
        }
    }

    private static void submitInEveryState(TypedClient<Change, Reply, Table, Rows> queue) {
        run(queue, new Submit("snapshot-done", "payload", 0));
        run(queue, new Complete(run(queue, new Claim(HOUR)).id(), 1));
        run(queue, new Submit("snapshot-claimed", "payload", 0));
        run(queue, new Claim(HOUR));
        run(queue, new Submit("snapshot-delayed", "payload", HOUR));
    }

    private static void submitTogether(TypedClient<Change, Reply, Table, Rows> queue, String prefix) {
        IntStream.range(0, 21)
                .mapToObj(number -> queue.propose(new Submit(prefix + "-" + (99 - number), "payload", 0)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    static Job run(TypedClient<Change, Reply, Table, Rows> queue, Change change) {
        return queue.propose(change).join().job().orElseThrow();
    }
}
