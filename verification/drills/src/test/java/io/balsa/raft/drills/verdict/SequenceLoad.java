package io.balsa.raft.drills.verdict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.remote.RaftClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Sends good and odd commands at fixed rates, reads on every node, and checks what it has seen against the final {@link Sequence}. */
final class SequenceLoad implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int TICK_MILLIS = 10;
    private static final int COMMANDS_PER_TICK = 10;
    private static final int MAX_OUTSTANDING = 2000;

    /** Outcomes per second, and the reads of each node. */
    record Rates(long seconds, long applied, long failed, Map<Integer, Long> reads) {}

    /** @param acknowledged the highest position that was acknowledged or read before the read began */
    private record Read(int node, long acknowledged, int length, long hash) {}

    private final RaftClient good;
    private final RaftClient odd;
    private final ScheduledExecutorService ticker = Executors.newSingleThreadScheduledExecutor();
    private final Semaphore outstanding = new Semaphore(MAX_OUTSTANDING);
    private final Map<Integer, ChildProcess> readers = new ConcurrentHashMap<>();
    private final Map<Long, Long> positions = new ConcurrentHashMap<>(); // by number
    private final Set<Long> failed = ConcurrentHashMap.newKeySet();
    private final Queue<String> otherOutcomes = new ConcurrentLinkedQueue<>();
    private final Queue<Read> reads = new ConcurrentLinkedQueue<>();
    private final Map<Integer, Long> recentReads = new ConcurrentHashMap<>();
    private final AtomicLong highest = new AtomicLong();
    private long lastNumber; // the ticker's
    private long takenNanos = System.nanoTime();
    private long takenApplied;
    private long takenFailed;

    SequenceLoad(List<String> endpoints) {
        RaftClient.Builder builder =
                RaftClient.builder().cluster("sequence").seeds(endpoints).timeout(PATIENCE);
        good = builder.build();
        odd = builder.build();
    }

    void start() {
        var _ = ticker.scheduleAtFixedRate(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    void readFrom(int node, ChildProcess process) {
        readers.put(node, process);
    }

    private void tick() {
        for (int i = 0; i < COMMANDS_PER_TICK && outstanding.tryAcquire(2); i++) {
            send(good, ++lastNumber);
            send(odd, -lastNumber);
        }
        readers.forEach((node, process) -> {
            try {
                process.send(Long.toString(highest.get()));
            } catch (IOException ended) {
                readers.remove(node, process);
            }
        });
    }

    private void send(RaftClient client, long number) {
        var _ = client.typed(Sequence.PROTOCOL).propose(number).whenComplete((position, failure) -> {
            if (failure == null) {
                positions.put(number, position);
                highest.accumulateAndGet(position, Math::max);
            } else if (failure.toString().contains("the command failed with code 0")) {
                failed.add(number);
            } else {
                otherOutcomes.add(number + ": " + failure);
            }
            outstanding.release();
        });
    }

    /** Takes what a {@link SequenceServer} has printed. */
    void onRead(int node, String line) {
        String[] words = line.split(" ", -1);
        Read read = new Read(node, Long.parseLong(words[0]), Integer.parseInt(words[1]), Long.parseLong(words[2]));
        reads.add(read);
        highest.accumulateAndGet(read.length, Math::max);
        recentReads.merge(node, 1L, Long::sum);
    }

    int applied() {
        return positions.size();
    }

    /** The rates since the last call. */
    Rates takeRates() {
        double seconds = (System.nanoTime() - takenNanos) / 1e9;
        Map<Integer, Long> readRates = new TreeMap<>();
        recentReads.forEach((node, count) -> readRates.put(node, Math.round(count / seconds)));
        Rates rates = new Rates(
                Math.round(seconds),
                Math.round((positions.size() - takenApplied) / seconds),
                Math.round((failed.size() - takenFailed) / seconds),
                readRates);
        recentReads.clear();
        takenNanos = System.nanoTime();
        takenApplied = positions.size();
        takenFailed = failed.size();
        return rates;
    }

    /** Every command has a known outcome, so the acknowledged ones are the whole sequence, and every read must have seen a prefix of it. */
    void stopAndCheck() {
        ticker.close();
        await().atMost(PATIENCE).until(() -> outstanding.availablePermits() == MAX_OUTSTANDING);
        List<Long> sequence = readSequence();
        long[] hashes = new long[sequence.size() + 1];
        for (int i = 0; i < sequence.size(); i++) {
            hashes[i + 1] = Sequence.hashAfter(hashes[i], sequence.get(i));
        }
        System.out.println(positions.size() + " applied, " + failed.size() + " failed, " + reads.size() + " reads");

        assertThat(otherOutcomes).isEmpty();
        assertThat(failed.stream().filter(number -> number > 0))
                .as("good commands that failed")
                .isEmpty();
        assertThat(sequence.size()).isEqualTo(positions.size());
        assertThat(positions.entrySet().stream()
                        .filter(write -> !sequence.get(Math.toIntExact(write.getValue() - 1))
                                .equals(write.getKey())))
                .as("lost writes")
                .isEmpty();
        assertThat(reads.stream()
                        .filter(read -> read.length < read.acknowledged
                                || read.length >= hashes.length
                                || hashes[read.length] != read.hash))
                .as("wrong reads")
                .isEmpty();
        assertThat(reads.stream().map(Read::node).distinct()).hasSize(SequenceServer.LEARNER);
    }

    private List<Long> readSequence() {
        List<Long> sequence = new ArrayList<>();
        while (true) {
            String page =
                    good.typed(Sequence.PROTOCOL).read(sequence.size() + 1L).join();
            if (page.isEmpty()) {
                return sequence;
            }
            Stream.of(page.split(" ", -1)).map(Long::valueOf).forEach(sequence::add);
        }
    }

    @Override
    public void close() {
        ticker.shutdownNow();
        good.close();
        odd.close();
    }
}
