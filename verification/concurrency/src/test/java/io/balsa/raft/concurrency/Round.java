package io.balsa.raft.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * One round of the stress test: several threads use, restart, delete and close the same replicas and hosts. The seed fixes each
 * thread's choices, but not their interleaving.
 */
final class Round {
    private static final int THREADS = 4;
    private static final int STEPS = 100;
    private static final int GROUPS = 6;
    /** Groups below this id have a replica on every host. The others have one replica, and lead as soon as they start. */
    private static final int REPLICATED = 3;

    private static final byte[] BYTES = new byte[100];

    private final long seed;
    private final Resources resources;
    private final Servers servers;
    private final AtomicReferenceArray<RaftHost> hosts = new AtomicReferenceArray<>(Servers.HOSTS);
    private final AtomicReferenceArray<RaftNode> nodes = new AtomicReferenceArray<>(THREADS);
    private final AtomicInteger nextGroup = new AtomicInteger(REPLICATED);

    Round(long seed, Resources resources, Servers servers) {
        this.seed = seed;
        this.resources = resources;
        this.servers = servers;
    }

    void run() throws InterruptedException {
        for (int index = 0; index < Servers.HOSTS; index++) {
            hosts.set(index, servers.host(index));
        }
        SplittableRandom random = new SplittableRandom(seed);
        List<Thread> threads = new ArrayList<>();
        for (int index = 0; index < THREADS; index++) {
            nodes.set(index, servers.node(index));
            Thread thread = new Thread(new User(index, random.split()), "user-" + index);
            thread.setDaemon(true);
            threads.add(thread);
        }
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join(Resources.PATIENCE.toMillis());
            assertThat(thread.isAlive()).withFailMessage(Round::threadDump).isFalse();
        }
    }

    private static String threadDump() {
        return "a call did not return:\n"
                + Arrays.toString(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false));
    }

    /**
     * Only this user starts the host and the node that have the user's index. Any user may close them, even while they
     * start.
     */
    private final class User implements Runnable {
        private final int index;
        private final SplittableRandom random;
        private CompletableFuture<?> latest = CompletableFuture.completedFuture(null);

        User(int index, SplittableRandom random) {
            this.index = index;
            this.random = random;
        }

        @Override
        public void run() {
            attempt(nodes.get(index)::start);
            if (index < Servers.HOSTS) {
                attempt(this::startHost);
            }
            for (int step = 0; step < STEPS; step++) {
                SplittableRandom choices = random.split(); // a step that ends early does not shift the later ones
                attempt(() -> step(choices));
                latest.handle((value, failure) -> 0)
                        .completeOnTimeout(0, random.nextInt(20), TimeUnit.MILLISECONDS)
                        .join();
            }
            attempt(hosts.get(index % Servers.HOSTS)::close);
            attempt(nodes.get(index)::close);
        }

        private void attempt(Runnable action) {
            try {
                action.run();
            } catch (RuntimeException | Error e) {
                resources.onFailure(e);
            }
        }

        private void startHost() {
            RaftHost host = hosts.get(index);
            host.start();
            for (int group = 0; group < REPLICATED; group++) {
                expect("create", host.create(group, servers.members()));
            }
            for (int count = host.groups().size(); count < GROUPS; count += 2) {
                createSingle(index);
            }
        }

        private void createSingle(int host) {
            expect(
                    "create",
                    hosts.get(host)
                            .create(
                                    nextGroup.getAndIncrement(),
                                    List.of(servers.members().get(host))));
        }

        private void step(SplittableRandom choices) {
            int hostIndex = choices.nextInt(Servers.HOSTS);
            RaftHost host = hosts.get(hostIndex);
            List<Integer> groups = List.copyOf(host.groups());
            int pick = choices.nextInt(1 << 20);
            int group = groups.isEmpty() ? 0 : groups.get(pick % groups.size());
            RaftNode node = nodes.get(choices.nextInt(THREADS));
            int action = choices.nextInt(50);
            attempt(() -> request(node, choices.split()));
            attempt(() -> request(host.group(group), choices));
            switch (action) {
                case 0, 1, 2, 3, 4, 5 -> expect("restart", host.restart(group));
                case 6, 7 -> createSingle(hostIndex);
                case 8 -> expect("delete", host.delete(group));
                case 9 -> expect("destroy", host.destroy(group));
                case 10 -> joinAndDelete(hostIndex);
                case 11, 12 -> host.group(group).close();
                case 13 -> expect("balance", host.balanceLeaders());
                case 14 -> node.close();
                case 15, 16 -> replaceNode();
                case 17 -> replaceHost();
                case 18 -> closeSometimes(host, pick);
                default -> {}
            }
            if (hosts.get(index % Servers.HOSTS).terminated().isDone()) {
                replaceHost();
            }
        }

        private void closeSometimes(RaftHost host, int pick) {
            if (pick % 3 == 0 && !servers.usesSockets()) {
                host.close();
            }
        }

        private void joinAndDelete(int host) {
            int group = nextGroup.getAndIncrement();
            expect("join", hosts.get(host).join(group, List.of(servers.members().get((host + 1) % Servers.HOSTS))));
            expect("delete", hosts.get(host).delete(group));
        }

        private void replaceNode() {
            nodes.getAndSet(index, servers.node(index)).close();
            nodes.get(index).start();
        }

        private void replaceHost() {
            if (index < Servers.HOSTS && !servers.usesSockets()) {
                hosts.get(index).close();
                hosts.set(index, servers.host(index));
                startHost();
            }
        }

        private void request(RaftNode node, SplittableRandom choices) {
            for (int count = 0; count < 3; count++) {
                chain(node, choices.split(), 3);
            }
            expect("propose", node.propose(BYTES));
        }

        /**
         * Each request's callback sends the next request, so that some requests arrive while the node is failing its
         * pending ones.
         */
        private void chain(RaftNode node, SplittableRandom choices, int length) {
            if (length > 0) {
                var _ = anyRequest(node, choices)
                        .whenComplete((value, failure) -> attempt(() -> chain(node, choices, length - 1)));
            }
        }

        private CompletableFuture<?> anyRequest(RaftNode node, SplittableRandom choices) {
            return switch (choices.nextInt(16)) {
                case 0, 1 -> counted("read", node.query(ReadPolicy.LINEARIZABLE, BYTES));
                case 2 -> counted("local read", node.query(ReadPolicy.LOCAL, BYTES));
                case 3 -> counted("awaitApplied", node.awaitApplied(choices.nextInt(100)));
                case 4 -> counted("watch", node.awaitChange(BYTES, BYTES, Duration.ofHours(1)));
                case 5 -> counted("snapshot", node.snapshots().trigger());
                case 6 -> counted("export", node.snapshots().export(OutputStream.nullOutputStream()));
                case 7 -> counted("covering", node.snapshots().covering(choices.nextInt(20)));
                case 8 -> counted("capture", node.captureContents(node.status().commitIndex() + 2));
                case 9 -> counted("awaitLeader", node.awaitLeader());
                case 10 -> counted("features", node.features().status());
                case 11 -> counted("transfer", node.transferLeadership());
                case 12 ->
                    counted(
                            "change",
                            node.membership().setPriority(node.identity().node().value(), 1));
                default -> counted("propose", node.propose(BYTES));
            };
        }

        private CompletableFuture<?> counted(String request, CompletableFuture<?> future) {
            resources.expect(request, future);
            return future;
        }

        private void expect(String request, CompletableFuture<?> future) {
            latest = counted(request, future);
        }
    }
}
