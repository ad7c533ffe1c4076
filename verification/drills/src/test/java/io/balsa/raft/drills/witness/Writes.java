package io.balsa.raft.drills.witness;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.remote.RaftClient;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Sends unique commands through a remote client, and judges a {@link Journal} by what the client was told. */
final class Writes implements AutoCloseable {

    static final int LOAD_WRITERS = 4;

    private static final int BURST_WRITERS = 64;

    private final RaftClient client;
    private final AtomicInteger lastId = new AtomicInteger();
    private final Map<Long, Integer> acknowledgedPositions = new ConcurrentHashMap<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private volatile int commandBytes = 128;
    private volatile boolean loading;
    private CompletableFuture<Void> load = CompletableFuture.completedFuture(null);

    Writes(List<String> seeds) {
        client = RaftClient.builder()
                .cluster(JournalNode.CLUSTER)
                .seeds(seeds)
                .timeout(WitnessedGroup.PATIENCE)
                .build();
    }

    void setCommandBytes(int bytes) {
        commandBytes = bytes;
    }

    int acknowledged() {
        return acknowledgedPositions.size();
    }

    /** Returns when all are acknowledged. */
    void write(int count) {
        AtomicInteger left = new AtomicInteger(count);
        writeWhile(BURST_WRITERS, () -> left.getAndDecrement() > 0).join();
        assertThat(failures).as("failed writes").isEmpty();
    }

    /** Writes in the background, until {@link #stopLoad}. */
    void startLoad() {
        loading = true;
        load = writeWhile(LOAD_WRITERS, () -> loading);
    }

    /** The client retries through every fault, so no write may have failed. */
    void stopLoad() {
        loading = false;
        load.join();
        assertThat(failures).as("failed writes").isEmpty();
    }

    private CompletableFuture<Void> writeWhile(int writers, BooleanSupplier goesOn) {
        return CompletableFuture.allOf(IntStream.range(0, writers)
                .mapToObj(writer -> {
                    CompletableFuture<Void> done = new CompletableFuture<>();
                    writeNext(goesOn, done);
                    return done;
                })
                .toArray(CompletableFuture<?>[]::new));
    }

    private void writeNext(BooleanSupplier goesOn, CompletableFuture<Void> done) {
        if (!failures.isEmpty() || !goesOn.getAsBoolean()) {
            done.complete(null);
            return;
        }
        byte[] command = nextCommand();
        long fingerprint = Journal.fingerprintOf(command);
        var _ = client.group(0).propose(command).whenComplete((applied, failure) -> {
            if (failure == null) {
                acknowledgedPositions.put(
                        fingerprint, ByteBuffer.wrap(applied.result()).getInt());
            } else {
                failures.add(failure);
            }
            writeNext(goesOn, done);
        });
    }

    /** Each byte has four random bits, so compression about halves a snapshot. */
    private byte[] nextCommand() {
        int id = lastId.incrementAndGet();
        byte[] command = new byte[commandBytes];
        new SplittableRandom(id).nextBytes(command);
        for (int i = 0; i < command.length; i++) {
            command[i] &= 0x0F;
        }
        return ByteBuffer.wrap(command).putInt(id).array();
    }

    /**
     * Checks that the journal holds each write exactly once, unchanged and at the position that its result named, and holds nothing
     * else. No write may be in flight.
     */
    void assertHeldBy(int node, long[] journal) {
        List<Integer> lost = acknowledgedPositions.entrySet().stream()
                .filter(write -> write.getValue() >= journal.length || journal[write.getValue()] != write.getKey())
                .map(Map.Entry::getValue)
                .sorted()
                .toList();
        assertThat(lost)
                .as("the positions at which node %d lacks an acknowledged write", node)
                .isEmpty();
        assertThat(journal.length)
                .as("the commands that node %d has applied", node)
                .isPositive()
                .isEqualTo(acknowledged());
    }

    @Override
    public void close() {
        loading = false;
        client.close();
    }
}
