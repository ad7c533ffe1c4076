package io.balsa.raft.benchmarks.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Applied;
import io.balsa.raft.Command;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.benchmarks.load.Load;
import io.balsa.raft.benchmarks.load.OpenLoop;
import io.balsa.raft.benchmarks.measure.Machine;
import io.balsa.raft.benchmarks.node.Conversation;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.EventLogger;
import io.balsa.raft.event.RaftEvent;
import io.balsa.raft.event.SnapshotEvent;
import io.balsa.raft.rocksdb.RocksBatch;
import io.balsa.raft.rocksdb.RocksStateMachine;
import io.balsa.raft.rocksdb.RocksView;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Scanner;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.rocksdb.RocksDBException;

/** The child process of the {@code database} command: a node on RocksDB. Node 1 is the only voter, and node 2 joins it. */
public final class RocksProcess implements EventLogger {

    private static final int VALUE_BYTES = 1024;
    private static final int KEYS_PER_MIB = 1024;
    private static final int KEYS_PER_FILL_COMMAND = 16;

    private final RocksStateMachine machine;
    private final RaftNode node;
    private final AtomicLong receivedBytes = new AtomicLong();
    private final Random random;
    private Optional<Load> load = Optional.empty();

    private RocksProcess(int id, Path home, String port, String leaderPort, long transferMib) {
        machine = new RocksStateMachine(home.resolve("rocksdb"), RocksProcess::apply);
        RaftNode.Builder builder = RaftNode.builder()
                .cluster("benchmark")
                .id(id)
                .member(1, "http://127.0.0.1:" + leaderPort)
                .stateMachine(machine)
                .storage(FileStorage.open(home.resolve("raft")))
                .transport(HttpTransport.builder().listen("127.0.0.1:" + port).build())
                .config(RaftConfig.builder()
                        .snapshots(SnapshotConfig.builder()
                                .bytesPerSecond(transferMib << 20)
                                .build())
                        .build());
        node = (id == 1 ? builder : builder.join().events(this)).build();
        node.start();
        random = new Random(node.status().lastIndex());
    }

    /** Arguments: id, directory, own port, the leader's port, and the transfer limit in MiB/s. */
    public static void main(String[] args) throws InterruptedException {
        RocksProcess process = new RocksProcess(
                Integer.parseInt(args[0]), Path.of(args[1]), args[2], args[3], Long.parseLong(args[4]));
        // A caller that waits for an index must not outlive a failed node.
        var unused = process.node
                .terminated()
                .whenComplete((none, failure) -> Runtime.getRuntime().halt(1));
        for (Scanner input = new Scanner(System.in, UTF_8); input.hasNextLine(); ) {
            try {
                System.out.println(Conversation.ANSWER + "ok "
                        + process.answer(input.nextLine().split(" ", -1)));
            } catch (IOException | RuntimeException e) {
                System.out.println(Conversation.ANSWER + "failed " + e);
            }
        }
        process.node.close();
    }

    /** Expands a key range into incompressible values, so that loading does not also write the state to the log. */
    private static byte[] apply(RocksBatch batch, Command command) throws RocksDBException {
        ByteBuffer range = command.buffer();
        long first = range.getLong();
        int count = range.getInt();
        SplittableRandom values = new SplittableRandom(command.index());
        byte[] value = new byte[VALUE_BYTES];
        for (long key = first; key < first + count; key++) {
            values.nextBytes(value);
            batch.put(ByteBuffer.allocate(Long.BYTES).putLong(key).array(), value);
        }
        return new byte[0];
    }

    private Object answer(String[] words) throws IOException, InterruptedException {
        int[] numbers = Stream.of(words).skip(1).mapToInt(Integer::parseInt).toArray();
        return switch (words[0]) {
            case "facts" -> Machine.facts();
            case "commit" ->
                node.awaitLeader().thenCompose(leader -> write(0, 1)).join().index();
            case "fill" -> fill(numbers[0]);
            case "change" -> inParallel(numbers[1], i -> overwrite(numbers[0]));
            case "snapshot" ->
                node.snapshots().covering(node.readIndex().join()).join().sizeBytes();
            case "written" -> writtenBytes();
            case "received" -> receivedBytes.get();
            case "add" ->
                node.membership()
                        .addLearner(2, "http://127.0.0.1:" + numbers[0])
                        .join();
            case "await" -> node.awaitApplied(numbers[0]).join();
            case "checksum" ->
                node.read(ReadPolicy.LINEARIZABLE, () -> machine.query(view -> checksum(view, numbers[0])))
                        .join();
            case "load" -> {
                load = Optional.of(new OpenLoop(numbers[1], () -> overwrite(numbers[0])));
                load.get().begin();
                load.get().start();
                yield "";
            }
            case "stop" -> {
                load.orElseThrow().stop();
                yield load.orElseThrow().end().toLine();
            }
            default -> throw new IllegalStateException("unknown request '" + words[0] + "'");
        };
    }

    private int fill(int mib) {
        return inParallel(
                mib * (KEYS_PER_MIB / KEYS_PER_FILL_COMMAND),
                i -> write((long) i * KEYS_PER_FILL_COMMAND, KEYS_PER_FILL_COMMAND));
    }

    private static int inParallel(int count, IntFunction<CompletableFuture<?>> request) {
        int window = 256;
        for (int first = 0; first < count; first += window) {
            IntStream.range(first, Math.min(count, first + window))
                    .mapToObj(request)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        return count;
    }

    private CompletableFuture<Applied> overwrite(int mib) {
        return write(random.nextLong(Math.max(1L, mib) * KEYS_PER_MIB), 1);
    }

    private CompletableFuture<Applied> write(long firstKey, int count) {
        return node.propose(ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(firstKey)
                .putInt(count)
                .array());
    }

    /** Hashes 1,024 evenly spaced values, each of which must exist. */
    private static long checksum(RocksView view, int mib) throws RocksDBException {
        long hash = 0;
        for (long key = 0; key < (long) mib * KEYS_PER_MIB; key += mib) {
            hash = 31 * hash
                    + Arrays.hashCode(view.get(
                                    ByteBuffer.allocate(Long.BYTES).putLong(key).array())
                            .orElseThrow());
        }
        return hash;
    }

    /** All bytes that this process passed to write calls, RocksDB's included; NaN except on Linux. */
    private static double writtenBytes() throws IOException {
        Path counters = Path.of("/proc/self/io");
        List<String> lines = Files.isReadable(counters) ? Files.readAllLines(counters) : List.of();
        return lines.stream()
                .filter(line -> line.startsWith("wchar:"))
                .mapToDouble(line -> Double.parseDouble(line.substring("wchar:".length())))
                .findFirst()
                .orElse(Double.NaN);
    }

    @Override
    public EventLevel level() {
        return EventLevel.INFO;
    }

    @Override
    public void log(RaftEvent event) {
        if (event instanceof SnapshotEvent.Completed snapshot) {
            receivedBytes.addAndGet(snapshot.sizeBytes());
        }
    }
}
