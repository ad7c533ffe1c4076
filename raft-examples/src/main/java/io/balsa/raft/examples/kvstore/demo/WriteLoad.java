package io.balsa.raft.examples.kvstore.demo;

import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.remote.admin.HttpCallException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Clients that continuously write distinct keys through different servers and record acknowledgements. */
public final class WriteLoad implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long NEVER = Long.MAX_VALUE;

    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
    private final Queue<String> unforeseen = new ConcurrentLinkedQueue<>();
    private final AtomicInteger nextKey = new AtomicInteger();
    private final AtomicLong watchedFrom = new AtomicLong(NEVER);
    private final AtomicLong firstAfter = new AtomicLong(NEVER);
    private final List<Thread> writers = new ArrayList<>();
    private final List<URI> servers;
    private volatile boolean closed;

    private WriteLoad(List<URI> servers) {
        this.servers = servers;
    }

    /** Starts the given number of writer threads. */
    public static WriteLoad start(List<URI> servers, int writers) {
        WriteLoad load = new WriteLoad(servers);
        for (int i = 1; i <= writers; i++) {
            Thread thread = new Thread(load::write, "kv-writer-" + i);
            thread.setDaemon(true);
            load.writers.add(thread);
            thread.start();
        }
        return load;
    }

    private void write() {
        // No key is written twice, so a retry after an unknown outcome cannot overwrite another write.
        KvClient client = new KvClient(servers, TIMEOUT, KvClient.UnknownOutcome.RETRY);
        while (!closed) {
            int number = nextKey.incrementAndGet();
            String key = "key-" + number;
            String value = "value of " + number;
            long begun = System.nanoTime();
            client.beginWith(servers.get(number % servers.size()));
            try {
                client.put(key, value.getBytes(StandardCharsets.UTF_8));
            } catch (HttpCallException e) {
                if (e.status() != 0) {
                    unforeseen.add(e.toString());
                }
                continue; // the write was not acknowledged, so it may be lost
            } catch (RuntimeException e) {
                unforeseen.add(e.toString());
                return;
            }
            acknowledged.put(key, value);
            long watched = watchedFrom.get();
            if (watched != NEVER && begun - watched >= 0) {
                firstAfter.compareAndSet(NEVER, System.nanoTime() - watched);
            }
        }
    }

    /** Returns the errors that no client should ever see. */
    public List<String> unforeseen() {
        return List.copyOf(unforeseen);
    }

    public int acknowledgedCount() {
        return acknowledged.size();
    }

    /** Stops the writers after their current writes, and returns all acknowledged writes. */
    public Map<String, String> finish() {
        close();
        return Map.copyOf(acknowledged);
    }

    /** Waits until {@code count} more writes are acknowledged. Returns false on a timeout. */
    public boolean awaitMore(int count, Duration within) {
        int wanted = acknowledgedCount() + count;
        return LocalCluster.await(within, () -> acknowledgedCount() >= wanted);
    }

    /** Starts to measure the time until a write that begins after this call is acknowledged. */
    public void watch() {
        firstAfter.set(NEVER);
        watchedFrom.set(System.nanoTime());
    }

    /** Waits for the time that {@link #watch} measures. Returns empty on a timeout. */
    public Optional<Duration> awaitFirst(Duration within) {
        return LocalCluster.await(within, () -> firstAfter.get() != NEVER)
                ? Optional.of(Duration.ofNanos(firstAfter.get()))
                : Optional.empty();
    }

    @Override
    public void close() {
        closed = true;
        for (Thread writer : writers) {
            try {
                writer.join(TIMEOUT.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
