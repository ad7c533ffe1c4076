package io.balsa.raft.ledger;

import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Clients that retry each transfer in their session until it is acknowledged, and the balances that must result. */
final class TransferLoad implements AutoCloseable {

    private static final int CLIENTS = 8;
    private static final List<String> ACCOUNTS = List.of(Transfer.BANK, "alice", "bob", "carol", "dave");

    private final LedgerCluster cluster;
    private final List<Client> clients = new ArrayList<>();
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    private final List<Future<?>> running = new ArrayList<>();
    private final Map<String, Long> balances = new ConcurrentHashMap<>();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private volatile boolean stopping;

    TransferLoad(LedgerCluster cluster, Random seeds) {
        this.cluster = cluster;
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new Client(seeds.nextLong()));
        }
    }

    void start(int memoBytes) {
        stopping = false;
        clients.forEach(client -> running.add(threads.submit(() -> {
            while (!stopping) {
                client.transfer(memoBytes);
            }
        })));
    }

    void awaitMore(int transfers) {
        int target = acknowledged.get() + transfers;
        await().atMost(LedgerCluster.PATIENCE).until(() -> acknowledged.get() >= target);
    }

    /** Resolves the transfers in flight, and returns the sum of all that succeeded. */
    Map<String, Long> stop() throws InterruptedException, ExecutionException {
        stopping = true;
        for (Future<?> client : running) {
            client.get();
        }
        running.clear();
        return new TreeMap<>(balances);
    }

    int acknowledged() {
        return acknowledged.get();
    }

    @Override
    public void close() {
        stopping = true;
        threads.shutdownNow();
    }

    /** One session, used by one thread at a time. */
    final class Client {

        private final Random random;
        private final String session;
        private long sequence;
        private String request;

        Client(long seed) {
            random = new Random(seed);
            session = cluster.ask(this::anyNode, "open");
        }

        /** Returns the result and its log index. */
        String transfer(int memoBytes) {
            int payer = random.nextInt(ACCOUNTS.size());
            String from = ACCOUNTS.get(payer);
            String to = ACCOUNTS.get((payer + random.nextInt(1, ACCOUNTS.size())) % ACCOUNTS.size());
            long amount = random.nextInt(1, 1_000_000);
            byte[] memo = new byte[memoBytes];
            random.nextBytes(memo);
            request = "transfer %s %s %s %s %s %s"
                    .formatted(
                            session,
                            ++sequence,
                            from,
                            to,
                            amount,
                            Base64.getEncoder().encodeToString(memo));
            String reply = cluster.ask(this::anyNode, request);
            if (reply.startsWith("ok")) {
                balances.merge(from, -amount, Long::sum);
                balances.merge(to, amount, Long::sum);
            }
            acknowledged.incrementAndGet();
            return reply;
        }

        String repeatAt(int node) {
            return cluster.ask(node, request);
        }

        private int anyNode() {
            return LedgerCluster.ALL.get(random.nextInt(LedgerCluster.ALL.size()));
        }
    }
}
