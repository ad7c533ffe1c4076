package io.balsa.raft.examples.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.examples.queue.Jobs.Cancel;
import io.balsa.raft.examples.queue.Jobs.Change;
import io.balsa.raft.examples.queue.Jobs.Claim;
import io.balsa.raft.examples.queue.Jobs.Job;
import io.balsa.raft.examples.queue.Jobs.Reply;
import io.balsa.raft.examples.queue.Jobs.Rows;
import io.balsa.raft.examples.queue.Jobs.Submit;
import io.balsa.raft.examples.queue.Jobs.Table;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.typed.TypedClient;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Takes three processes through the queue's second release under load, a restore and a parked job. Needs {@code balsa.jar}. */
@Tag("soak")
@Timeout(900)
class QueueDrillTest {

    private static final List<Integer> IDS = List.of(1, 2, 3);
    private static final int ROLLBACKS = Integer.getInteger("queue.rollbacks", 3);
    private static final String REMEDY = "balsa upgrade --application 2";

    private final Queue<String> received = new ConcurrentLinkedQueue<>();
    private final Receiver receiver = new Receiver(received::add);
    private final AtomicLong highestTerm = new AtomicLong();
    private final HttpServer outside;
    private final QueueProcesses servers;
    private volatile boolean receiverIsDown;

    QueueDrillTest(@TempDir Path folder) throws IOException, GeneralSecurityException {
        outside = Receiver.serve(0, exchange -> {
            if (receiverIsDown) {
                throw new IOException("the receiver is down");
            }
            highestTerm.accumulateAndGet(
                    Long.parseLong(exchange.getRequestHeaders().getFirst("Term")), Math::max);
            receiver.handle(exchange);
        });
        servers = new QueueProcesses(folder, outside.getAddress().getPort());
    }

    @AfterEach
    void stopAll() {
        servers.close();
        outside.stop(0);
    }

    @Test
    void secondReleaseFailsNoRequestAndItsOutboxSurvivesARestore() throws Exception {
        for (int id : IDS) {
            servers.start(id, 1);
        }
        servers.balsa("bootstrap").succeeded();
        servers.operate("doctor --wait 1m").succeeded();
        for (int id : IDS) {
            servers.load(id);
        }

        try (RaftClient client = servers.connect()) {
            var queue = client.typed(Jobs.PROTOCOL);
            AtomicLong unfinished = new AtomicLong();
            var following = queue.follow(Table.JOBS, rows -> unfinished.set(rows.count()));
            try (RemoteLoad load = new RemoteLoad(servers.connect())) {
                release(load);
                checkEveryJob(load, queue);
            }
            restore(queue);

            servers.client("submit unwanted payload 3600000").succeeded();
            await().atMost(Duration.ofMinutes(1)).until(() -> unfinished.get() == 1);
            servers.client("cancel unwanted").succeeded();
            await().atMost(Duration.ofMinutes(1)).until(() -> unfinished.get() == 0);
            assertThat(following).isNotDone();
            parkAndRetry(queue);
        }
        assertThat(servers.metrics(1)).contains("raft_term");
        assertThat(servers.events(1)).contains("\"node_started\"");
        assertThat(servers.printed("Failed ")).isEmpty();
    }

    private void release(RemoteLoad load) throws IOException {
        assertEarlyCommandIsRefused(1, "Cancel");
        deploy(load, 2, 1);
        assertEarlyCommandIsRefused(1, REMEDY); // by a new follower of an old leader
        servers.balsa("upgrade --application 2").exitedWith(1);
        deploy(load, 2, 2, 3);

        int[] rolledBack = IntStream.rangeClosed(1, ROLLBACKS).toArray();
        deploy(load, 1, rolledBack);
        assertEarlyCommandIsRefused(1, "Cancel");

        deploy(load, 2, rolledBack);
        for (int id : IDS) {
            assertEarlyCommandIsRefused(id, REMEDY);
        }
        assertThat(servers.client("cancel early").exitedWith(1).err()).contains(REMEDY);
        servers.balsa("upgrade --application 2").succeeded();
        awaitSnapshots(load);
        servers.operate("verify").succeeded();
    }

    /** Each node stops as the leader, and stays down until it needs a snapshot from the others. */
    private void deploy(RemoteLoad load, int release, int... ids) throws IOException {
        for (int id : ids) {
            assertThat(servers.operate("transfer " + id))
                    .matches(result -> result.exitCode() == 0 || result.err().contains("ALREADY_LEADS"));
            servers.unload(id);
            servers.terminate(id);
            awaitSnapshots(load);
            servers.start(id, release);
            servers.operate("doctor --wait 1m").succeeded();
            servers.load(id);
        }
    }

    private static void awaitSnapshots(RemoteLoad load) {
        load.awaitCompleted(load.completed.size() + LoadedServer.SNAPSHOT_ENTRIES / 2);
    }

    private void assertEarlyCommandIsRefused(int id, String message) throws IOException {
        try (RaftClient client = servers.connect(id)) {
            assertThatThrownBy(client.typed(Jobs.PROTOCOL).propose(new Cancel("early"))::join)
                    .cause()
                    .hasMessageContaining(message)
                    .isInstanceOfSatisfying(ProposalRefusedException.class, refusal -> {
                        assertThat(refusal.reason()).isEqualTo(ProposalRefusedException.Reason.INVALID);
                        System.out.println("Server " + id + " refused: " + refusal.getMessage());
                    });
        }
    }

    private void checkEveryJob(RemoteLoad load, TypedClient<Change, Reply, Table, Rows> queue) throws IOException {
        for (int id : IDS) {
            servers.unload(id);
        }
        load.stopProducing();
        List<String> local = servers.printed("Submitted ");
        List<String> all =
                Stream.concat(local.stream(), load.submitted.stream()).sorted().toList();
        load.awaitCompleted(all.size());
        awaitEmpty(queue, Table.JOBS);
        awaitEmpty(queue, Table.OUTBOX);

        long repeated = load.completed.stream().filter(job -> job.attempt() > 1).count();
        System.out.println(all.size() + " jobs, " + repeated + " claimed again; without retries: " + local.size()
                + " writes, " + servers.printed("Read ").size() + " reads, failures " + servers.printed("Failed "));
        assertThat(load.completed.stream().map(Job::id).sorted().toList()).isEqualTo(all);
        assertThat(received.stream().sorted().toList()).isEqualTo(all);
        assertThat(repeated).isPositive();
    }

    /** The backup holds a job and a delivery, and the receiver sees a later term than the backup's. */
    private void restore(TypedClient<Change, Reply, Table, Rows> queue) throws IOException, InterruptedException {
        received.clear();
        receiverIsDown = true;
        queue.propose(new Submit("done", "", 0)).join();
        QueueClient.workOnce(queue, job -> {});
        queue.propose(new Submit("waiting", "", 0)).join();
        servers.balsa("backup queue.backup").succeeded();
        for (int transfer = 0; transfer < 4; transfer++) {
            servers.operate("transfer").succeeded();
        }
        receiverIsDown = false;
        awaitEmpty(queue, Table.OUTBOX);
        long lostTerm = highestTerm.get();
        servers.close();

        servers.offline("restore queue.backup --data restored/1 --id 1 --address " + servers.peerUrl(1))
                .succeeded();
        for (int id : IDS) {
            servers.startRestored(id);
        }
        servers.operate("add 2 " + servers.peerUrl(2)).succeeded();
        servers.operate("add 3 " + servers.peerUrl(3)).succeeded();
        QueueClient.workOnce(queue, job -> {});
        awaitEmpty(queue, Table.OUTBOX);

        System.out.println("The outbox went on in term " + highestTerm + ", after term " + lostTerm + " was lost");
        assertThat(received).containsExactly("done", "waiting");
        servers.operate("verify").succeeded();
    }

    private void parkAndRetry(TypedClient<Change, Reply, Table, Rows> queue) throws IOException, InterruptedException {
        servers.balsa("upgrade --application 3").succeeded();
        servers.client("submit bad payload 0").succeeded();
        for (int attempt = 1; attempt <= 5; attempt++) {
            queue.await(Table.READY, rows -> rows.count() == 1).join();
            queue.propose(new Claim(1)).join();
        }
        queue.await(Table.PARKED, rows -> rows.count() == 1).join();

        assertThat(servers.client("parked").succeeded().out()).contains("1 parked", "id=bad");
        servers.client("retry bad").succeeded();
        assertThat(servers.client("retry bad").exitedWith(1).err()).contains("no parked job");
        assertThat(QueueClient.workOnce(queue, job -> {})).map(Job::id).contains("bad");
        servers.operate("verify").succeeded();
    }

    private static void awaitEmpty(TypedClient<Change, Reply, Table, Rows> queue, Table table) {
        assertThat(queue.await(table, rows -> rows.count() == 0))
                .as("an empty %s", table)
                .succeedsWithin(Duration.ofMinutes(1));
    }
}
