package io.balsa.raft.drills.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.coordination.CoordinationException;
import io.balsa.raft.coordination.CoordinationStateMachine;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.Hold;
import io.balsa.raft.coordination.Lease;
import io.balsa.raft.drills.groups.RoutedTransport;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;

/**
 * A process that registers a key, competes for one lock, and writes to the {@link FencedResource} while it holds the lock. It is
 * either a remote client or a server that uses its own node. By its id, it uses registrations, {@code tryLock} or {@code lock}.
 *
 * <p>It prints each write as {@code write TOKEN GRANTED_NANOS VALID_NANOS}, and then reads {@link #KEEP} or {@link #RELEASE}. A
 * server also prints {@code leads TERM}.
 */
final class Contender {

    static final String CLUSTER = "contended";
    static final String KEYS = "contenders/";
    static final String KEEP = "keep";
    static final String RELEASE = "release";
    static final Duration LEASE = Duration.ofSeconds(3);

    /**
     * The time between checking the hold and writing. Most pauses fall into this gap, where only the fence protects the
     * resource.
     */
    private static final Duration WORK = Duration.ofMillis(20);

    private final BufferedReader replies = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    private final Coordinator coordinator;

    private Contender(Coordinator coordinator) {
        this.coordinator = coordinator;
    }

    /** Takes {@code client ID SEEDS} or {@code server ID DIRECTORY ENDPOINT_PORT PEER_ADDRESSES ADDRESSES_TO_DIAL}. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        var _ = ProcessHandle.current().parent().orElseThrow().onExit().thenRun(() -> System.exit(1));
        Contender contender = new Contender(args[0].equals("client") ? connect(args[2]) : serve(args));
        if (args[1].equals("1")) {
            contender.campaign();
        } else {
            contender.contend(/* timed= */ args[1].equals("2"));
        }
    }

    private static Coordinator connect(String seeds) {
        RaftClient client = RaftClient.builder()
                .cluster(CLUSTER)
                .seeds(seeds.split(",", -1))
                .attemptTimeout(LEASE.dividedBy(6))
                .build();
        return Coordinator.of(client.group(0));
    }

    private static Coordinator serve(String[] args) {
        int id = Integer.parseInt(args[1]);
        List<String> peers = List.of(args[4].split(",", -1));
        HttpTransport http = HttpTransport.builder()
                .listen(URI.create(peers.get(id - 1)).getAuthority())
                .build();
        RaftNode.Builder builder = RaftNode.builder()
                .cluster(CLUSTER)
                .id(id)
                .stateMachine(new CoordinationStateMachine())
                .storage(FileStorage.open(Path.of(args[2])))
                .transport(new RoutedTransport(http, List.of(args[5].split(",", -1))))
                .config(RaftConfig.builder()
                        .electionTimeout(LEASE.dividedBy(6))
                        .forwardProposals(true)
                        .snapshots(SnapshotConfig.builder()
                                .everyEntries(200)
                                .trailingEntries(20)
                                .build())
                        .build());
        for (int member = 1; member <= peers.size(); member++) {
            builder.member(member, peers.get(member - 1));
        }
        RaftNode node = builder.build();
        node.onLeadership(term -> System.out.println("leads " + term));
        node.start();
        var _ = node.terminated().whenComplete((none, failure) -> System.exit(1));
        RaftEndpoint.builder(node)
                .listen("127.0.0.1:" + args[3])
                .advertise("localhost:" + args[3])
                .start();
        return Coordinator.of(node);
    }

    /** The prefix of a process's keys. A process that takes its leases itself writes a new key with each. */
    static String keysOf(long pid) {
        return KEYS + pid + "/";
    }

    private void campaign() throws InterruptedException {
        String key = keysOf(ProcessHandle.current().pid());
        coordinator.register(key, "", LEASE);
        coordinator.campaign("resource", key, LEASE, this::use);
        Thread.currentThread().join();
    }

    private void use(Hold hold) {
        try (hold) {
            writeWhileValid(hold);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void contend(boolean timed) throws InterruptedException {
        for (int leases = 1; ; leases++) {
            String key = keysOf(ProcessHandle.current().pid()) + leases;
            try (Lease lease = coordinator.lease(LEASE).join()) {
                coordinator.put(key, "", lease).join();
                while (lease.isValid()) {
                    if (timed) {
                        coordinator
                                .tryLock("resource", lease, key, LEASE.dividedBy(3))
                                .ifPresent(this::use);
                    } else {
                        use(coordinator.lock("resource", lease, key).join());
                    }
                }
            } catch (CompletionException | CoordinationException e) {
                Throwable failure = e instanceof CompletionException ? e.getCause() : e;
                if (!isCausedByFaults(failure)) {
                    throw e;
                }
                System.err.println(key + ": " + failure);
            }
        }
    }

    private static boolean isCausedByFaults(Throwable failure) {
        return failure instanceof RaftException
                || (failure instanceof CoordinationException refusal
                        && refusal.reason() == CoordinationException.Reason.LEASE_ENDED);
    }

    /**
     * Reads the clock before each check of the hold, so that a pause can only shorten the reported interval of
     * validity.
     */
    private void writeWhileValid(Hold hold) throws IOException {
        long grantedNanos = System.nanoTime();
        for (long validNanos = grantedNanos; hold.isValid(); validNanos = System.nanoTime()) {
            LockSupport.parkNanos(WORK.toNanos());
            System.out.println("write " + hold.token() + " " + grantedNanos + " " + validNanos);
            if (!KEEP.equals(replies.readLine())) {
                return;
            }
        }
    }
}
