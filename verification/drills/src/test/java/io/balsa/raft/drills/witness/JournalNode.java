package io.balsa.raft.drills.witness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.LeadershipListener;
import io.balsa.raft.Levels;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.io.ForwardingDisk;
import io.balsa.raft.transport.ForwardingTransport;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.transport.http.Tls;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * The process of a witness, or of a full replica with a {@link Journal}. It reads requests as {@code ID VERB ARGUMENT...} from standard
 * input, prints {@code ID OUTCOME JSON} for each, and ends with its input or its node. A full replica also runs on release 7.
 */
final class JournalNode {

    static final String CLUSTER = "journal";
    static final String OK = "OK";
    static final JsonMapper JSON = new JsonMapper();

    enum Role {
        FULL,
        WITNESS
    }

    /** What the full replicas run. All but the last two take snapshots often, and have small segments. */
    enum State {
        PLAIN,
        TIMED,
        COMPRESSED,
        SQLITE,
        DEFAULTS,
        BACKLOG
    }

    /**
     * The process's only argument, as JSON.
     *
     * @param members the initial members, without this node if it joins
     * @param diskBytes the size of the volume, as the node's disk reports it
     */
    record Settings(
            int id,
            Role role,
            State state,
            boolean explicitBootstrap,
            Map<Integer, String> members,
            String address,
            String clientAddress,
            String directory,
            String certificates,
            long diskBytes,
            Duration electionTimeout) {}

    private final Settings settings;
    private final Journal journal;
    private final Supplier<List<Long>> fingerprints;
    private final RaftNode node;
    private final Set<Long> termsLed = ConcurrentHashMap.newKeySet();
    private final AtomicInteger leadershipCalls = new AtomicInteger();
    private final AtomicLong sentSnapshotBytes = new AtomicLong();
    private final AtomicLong cutPeer = new AtomicLong();

    public static void main(String[] args) throws IOException {
        PrintStream replies = System.out;
        System.setOut(System.err);
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> halt(failure));
        JournalNode process = new JournalNode(JSON.readValue(args[0], Settings.class));
        process.start();
        process.serve(replies);
        halt(null);
    }

    private static void halt(@Nullable Throwable failure) {
        if (failure != null) {
            failure.printStackTrace();
        }
        Runtime.getRuntime().halt(failure == null ? 0 : 1);
    }

    private JournalNode(Settings settings) throws IOException {
        this.settings = settings;
        Path home = Files.createDirectories(Path.of(settings.directory()));
        RaftConfig.Builder config = RaftConfig.builder().electionTimeout(settings.electionTimeout());
        FileStorage.Builder storage = FileStorage.builder(new SmallDisk(home.resolve("raft")));
        if (settings.state() != State.DEFAULTS && settings.state() != State.BACKLOG) {
            SnapshotConfig.Builder snapshots = SnapshotConfig.builder().everyEntries(500);
            snapshots.trailingEntries(50).compress(settings.state() == State.COMPRESSED);
            config.snapshots(snapshots.build()).divergenceInterval(100).leaseReads(true);
            storage.segmentBytes(256 << 10);
        }
        RaftNode.Builder builder = RaftNode.builder().cluster(CLUSTER).id(settings.id());
        builder.config(config.build()).storage(storage.build()).transport(new CuttableTransport());
        settings.members().forEach(builder::member);
        if (!settings.members().containsKey(settings.id())) {
            builder.join();
        }
        if (settings.explicitBootstrap()) {
            builder.explicitBootstrap();
        }
        journal = switch (settings.state()) {
            case TIMED -> new Journal.Timed();
            case BACKLOG -> new Backlog();
            default -> new Journal();
        };
        fingerprints = install(builder, home);
        node = builder.build();
    }

    private Supplier<List<Long>> install(RaftNode.Builder builder, Path home) {
        if (settings.role() == Role.WITNESS) {
            builder.witness();
        } else if (settings.state() == State.SQLITE) {
            return SqliteJournal.install(builder, home.resolve("journal.db"));
        } else {
            builder.stateMachine(journal).applicationLevels(1, 2);
        }
        return journal::fingerprints;
    }

    private void start() {
        node.onClusterChange(
                view -> view.leader()
                        .filter(leader -> leader.id().value() == settings.id())
                        .ifPresent(leader -> termsLed.add(view.term())),
                Runnable::run);
        node.onLeadership(new LeadershipListener() {
            @Override
            public void leadershipGained(long term) {
                leadershipCalls.incrementAndGet();
            }

            @Override
            public void leadershipLost(long term) {
                leadershipCalls.incrementAndGet();
            }
        });
        node.start();
        var _ = node.terminated().whenComplete((none, failure) -> halt(failure));
        RaftEndpoint.builder(node)
                .listen(URI.create(settings.clientAddress()).getAuthority())
                .admin()
                .start();
    }

    private void serve(PrintStream replies) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            List<String> words = List.of(line.split(" ", -1));
            Object result = execute(words.get(1), words.subList(2, words.size()));
            CompletableFuture<?> future =
                    result instanceof CompletableFuture<?> later ? later : CompletableFuture.completedFuture(result);
            var _ = future.whenComplete((value, failure) -> replies.println(words.get(0) + " "
                    + (failure == null ? OK + " " + JSON.writeValueAsString(value) : describe(failure))));
        }
    }

    /** Returns a value or its future. */
    private Object execute(String verb, List<String> arguments) {
        return switch (verb) {
            case "report" -> Report.of(node, termsLed.size(), leadershipCalls.get());
            case "first-index" -> NodeAccess.of(node).diagnosis().orElseThrow().firstLogIndex();
            case "sent-snapshot-bytes" -> sentSnapshotBytes.get();
            case "heap-bytes" -> heapBytes();
            case "cut" -> cutPeer.getAndSet(Long.parseLong(arguments.get(0)));
            case "skew" -> {
                journal.skew();
                yield true;
            }
            case "fingerprints" -> node.read(ReadPolicy.LINEARIZABLE, fingerprints);
            case "time" -> node.read(ReadPolicy.LINEARIZABLE, () -> journal.timeMillis);
            case "read" -> node.read(ReadPolicy.valueOf(arguments.get(0)), () -> true);
            case "propose" -> node.propose(new byte[Integer.BYTES]); // no writer uses the id 0
            case "snapshot" -> node.snapshots().trigger().thenApply(SnapshotInfo::index);
            case "export" ->
                node.snapshots().export(OutputStream.nullOutputStream()).thenApply(SnapshotInfo::index);
            case "backup" ->
                node.snapshots().backup(1, Path.of(arguments.get(0))).thenApply(SnapshotInfo::index);
            case "activate" ->
                node.features()
                        .activate(new Levels(Levels.LATEST_LIBRARY, Integer.parseInt(arguments.get(0))))
                        .thenApply(levels -> true);
            case "transfer" ->
                node.transferLeadership(Long.parseLong(arguments.get(0))).thenApply(NodeId::value);
            default -> node.membership().ensure(changeOf(verb, arguments)).thenApply(membership -> true);
        };
    }

    private static MembershipChange changeOf(String verb, List<String> arguments) {
        MembershipChange change = MembershipChange.begin();
        NodeId id = new NodeId(Long.parseLong(arguments.get(0)));
        return switch (verb) {
            case "promote" -> change.promote(id);
            case "demote" -> change.demote(id);
            case "remove" -> change.remove(id);
            case "replace" -> change.remove(id).addVoter(Member.of(Long.parseLong(arguments.get(1)), arguments.get(2)));
            default -> throw new IllegalArgumentException(verb);
        };
    }

    /** The outcome is a refusal's reason, or else the exception's class. */
    private static String describe(Throwable wrapped) {
        Throwable failure =
                wrapped instanceof CompletionException ? Objects.requireNonNull(wrapped.getCause()) : wrapped;
        String outcome = failure.getClass().getSimpleName();
        if (failure instanceof ChangeRefusedException refused) {
            outcome = refused.reason().name();
        } else if (failure instanceof ProposalRefusedException refused) {
            outcome = refused.reason().name();
        }
        return outcome + " " + JSON.writeValueAsString(failure.getMessage());
    }

    private static long heapBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /** The length of all files. The node may delete files meanwhile. */
    static long bytesOf(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(JournalNode::bytesOf).sum();
    }

    /** Reports the free space of a volume that holds only this directory. Mounting a real volume would need privileges. */
    private final class SmallDisk extends ForwardingDisk {

        private final Path directory;

        SmallDisk(Path directory) {
            super(new NioDisk(directory));
            this.directory = directory;
        }

        @Override
        public long usableBytes() {
            return Math.min(super.usableBytes(), settings.diskBytes() - bytesOf(directory.toFile()));
        }
    }

    /** Mutual TLS. It drops the frames for one peer on request, and counts the bytes of snapshots. */
    private final class CuttableTransport extends ForwardingTransport {

        CuttableTransport() {
            super(HttpTransport.builder()
                    .listen(URI.create(settings.address()).getAuthority())
                    .tls(Tls.pem(
                            Path.of(settings.certificates(), "n" + settings.id() + ".pem"),
                            Path.of(settings.certificates(), "n" + settings.id() + ".key"),
                            Path.of(settings.certificates(), "authorities.pem")))
                    .build());
        }

        @Override
        public void send(NodeId to, Frame frame) {
            if (to.value() == cutPeer.get()) {
                return;
            }
            if (frame.lane() == Lane.BULK) {
                frame.parts().forEach(part -> sentSnapshotBytes.addAndGet(part.remaining()));
            }
            super.send(to, frame);
        }
    }
}
