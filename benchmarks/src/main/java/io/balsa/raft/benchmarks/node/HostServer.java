package io.balsa.raft.benchmarks.node;

import io.balsa.raft.HostStatus;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.benchmarks.load.LoadResult;
import io.balsa.raft.benchmarks.measure.MeteredDisk;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A multi-group host with default settings. It starts with group 0, and its group ids have no gaps. */
final class HostServer implements Server {

    private static final long PATIENCE_MINUTES = 5;

    private static final Path TASKS = Path.of("/proc/self/task");

    private final RaftHost host;
    private final List<Member> voters = new ArrayList<>();
    private final RaftNode first;
    private final int id;
    private int busyGroups = Integer.MAX_VALUE;

    HostServer(ServerSetup setup) {
        id = setup.id();
        for (int port : setup.ports()) {
            voters.add(Member.of(voters.size() + 1L, "http://127.0.0.1:" + port));
        }
        host = RaftHost.builder()
                .cluster("benchmark")
                .id(setup.id())
                .config(setup.config())
                .stateMachines(group -> new CountingMachine())
                .storage(SharedFileStorage.on(new MeteredDisk(new NioDisk(setup.dir()), setup.meter())))
                .transport(HttpTransport.builder()
                        .listen("127.0.0.1:" + setup.ports().get(setup.id() - 1))
                        .build())
                .build();
        host.start();
        first = host.groups().isEmpty() ? host.create(0, voters).join() : host.group(0);
    }

    @Override
    public boolean leads() {
        return first.status().isLeader();
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
        return first.propose(command);
    }

    @Override
    public CompletableFuture<?> read(ReadPolicy policy) {
        return first.read(policy, () -> 0);
    }

    /** Clients are assigned to the groups in turn, and run in the process that leads their group. */
    @Override
    public List<Supplier<CompletableFuture<?>>> clients(int concurrency, byte[] command) {
        int groups = host.groups().size();
        if (busyGroups < groups) {
            return clientsOfBusyGroups(concurrency, command);
        }
        List<Supplier<CompletableFuture<?>>> clients = new ArrayList<>();
        for (int client = 0; client < concurrency; client++) {
            RaftNode node = host.group(client % groups);
            if (node.status().isLeader()) {
                clients.add(() -> node.propose(command.clone()));
            }
        }
        return clients;
    }

    /** The hosts take the busy groups in turn, each from the lowest ids that it leads. */
    private List<Supplier<CompletableFuture<?>>> clientsOfBusyGroups(int concurrency, byte[] command) {
        List<RaftNode> led = ledGroups();
        List<Supplier<CompletableFuture<?>>> clients = new ArrayList<>();
        for (int client = 0; client < concurrency; client++) {
            int busy = client % busyGroups;
            if (busy % voters.size() == id - 1) {
                if (busy / voters.size() >= led.size()) {
                    throw new IllegalStateException("host " + id + " leads too few groups: " + led.size());
                }
                RaftNode node = led.get(busy / voters.size());
                clients.add(() -> node.propose(command.clone()));
            }
        }
        return clients;
    }

    private List<RaftNode> ledGroups() {
        return host.groups().stream()
                .sorted()
                .map(host::group)
                .filter(node -> node.status().isLeader())
                .toList();
    }

    @Override
    public String reply(String[] words) throws IOException, InterruptedException {
        return switch (words[0]) {
            case "grow" ->
                await(IntStream.range(host.groups().size(), Integer.parseInt(words[1]))
                        .mapToObj(group -> host.create(group, voters)));
            case "busy" -> {
                busyGroups = Integer.parseInt(words[1]);
                yield "";
            }
            case "balance" -> await(Stream.of(host.balanceLeaders()));
            case "commit-once" -> commitOnce(Conversation.command(Integer.parseInt(words[1])));
            case "status" -> {
                HostStatus status = host.status();
                yield LoadResult.Line.of(status.leaders(), status.leaderless(), status.quiescent(), status.stopped());
            }
            case "threads" ->
                LoadResult.Line.of(ManagementFactory.getThreadMXBean().getThreadCount(), nativeThreads());
            default -> Server.super.reply(words);
        };
    }

    /** Proposes to all groups that this host leads in one burst, and returns the number of commits. */
    private String commitOnce(byte[] command) throws InterruptedException {
        List<RaftNode> led = ledGroups();
        await(led.stream().map(node -> node.propose(command.clone())));
        return Integer.toString(led.size());
    }

    private static String await(Stream<? extends CompletableFuture<?>> requests) throws InterruptedException {
        try {
            CompletableFuture.allOf(requests.toArray(CompletableFuture<?>[]::new))
                    .get(PATIENCE_MINUTES, TimeUnit.MINUTES);
            return "";
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException(e.toString(), e);
        }
    }

    /** Includes the JVM's compiler and collector threads; Linux only. */
    private static double nativeThreads() throws IOException {
        if (!Files.isDirectory(TASKS)) {
            return Double.NaN;
        }
        try (Stream<Path> tasks = Files.list(TASKS)) {
            return tasks.count();
        }
    }

    @Override
    public void close() {
        host.close();
    }
}
