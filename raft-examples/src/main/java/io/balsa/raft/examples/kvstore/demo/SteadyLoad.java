package io.balsa.raft.examples.kvstore.demo;

import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.remote.admin.HttpCallException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A light write load for the live page. Each client overwrites a few keys. */
final class SteadyLoad implements AutoCloseable {

    private static final int WRITERS = 4;
    private static final int KEYS = 100;
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final ScheduledExecutorService threads =
            Executors.newScheduledThreadPool(WRITERS, task -> new Thread(task, "kv-live-load"));

    private SteadyLoad() {}

    static SteadyLoad start(DemoServers servers) {
        SteadyLoad load = new SteadyLoad();
        for (int i = 1; i <= WRITERS; i++) {
            Writer writer = new Writer(servers, i);
            var _ = load.threads.scheduleWithFixedDelay(writer::write, 0, PAUSE.toMillis(), TimeUnit.MILLISECONDS);
        }
        return load;
    }

    private static final class Writer {

        private final DemoServers servers;
        private final KvClient client;
        private final int number;
        private long written;

        Writer(DemoServers servers, int number) {
            this.servers = servers;
            this.client = new KvClient(servers.clients(), PATIENCE, KvClient.UnknownOutcome.RETRY);
            this.number = number;
        }

        void write() {
            written++;
            client.beginWith(servers.mostLikelyToLead());
            try {
                String value = Long.toString(written);
                client.put("load-" + number + "-" + written % KEYS, value.getBytes(StandardCharsets.UTF_8));
            } catch (HttpCallException e) {
                // Writes time out while the cluster has no quorum, which is what the page demonstrates.
            }
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
