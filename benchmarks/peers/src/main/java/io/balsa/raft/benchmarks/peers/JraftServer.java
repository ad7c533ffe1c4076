package io.balsa.raft.benchmarks.peers;

import com.alipay.remoting.rpc.RpcServer;
import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.RaftServiceFactory;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import com.alipay.sofa.jraft.util.Utils;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.benchmarks.load.Arrivals;
import io.balsa.raft.benchmarks.node.ApplyCost;
import io.balsa.raft.benchmarks.node.NodeOption;
import io.balsa.raft.benchmarks.node.Server;
import io.balsa.raft.benchmarks.node.ServerSetup;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** SOFAJRaft replicas that share one RPC server, each with the default RocksDB log and no snapshots. */
final class JraftServer implements Server {

    private static final String LOOPBACK = "127.0.0.1";

    /** Far more tasks than the replicators of one process can queue. */
    private static final int MAX_QUEUED_TASKS = 65_536;

    /** One second of work at 10 ms per command. */
    private static final int LIMITED_TASKS = 100;

    /** The reads that one round of heartbeats may confirm. The default of 32 would take many rounds where Balsa takes one. */
    private static final int READ_BATCH = 1024;

    /** Spares the library a timer task for each read. */
    private static final long NO_TIMEOUT = -1;

    private final long readTimeoutMillis;
    private final ApplyCost cost = new ApplyCost();
    private final Semaphore permits = new Semaphore(LIMITED_TASKS);
    private final ServerSetup setup;
    private final List<PeerId> voters;
    private final PeerId self;
    private final BoltRpcServer rpc;
    private final List<Node> groups = new ArrayList<>();

    /**
     * Replaces the library's pool for many groups. That pool has no queue, so it rejects a task when its 64 threads are busy,
     * and a replicator whose wake-up is rejected never sends again.
     */
    private final ThreadPoolExecutor groupTasks = new ThreadPoolExecutor(
            Utils.MIN_CLOSURE_EXECUTOR_POOL_SIZE,
            Utils.MIN_CLOSURE_EXECUTOR_POOL_SIZE,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_QUEUED_TASKS));

    JraftServer(ServerSetup setup, Optional<SharedCertificate> tls) throws IOException {
        this.setup = setup;
        readTimeoutMillis = setup.options().contains(NodeOption.MANY_READS) ? NO_TIMEOUT : Arrivals.DEADLINE.toMillis();
        tls.ifPresent(JraftServer::enableTls);
        voters = setup.ports().stream().map(port -> new PeerId(LOOPBACK, port)).toList();
        self = voters.get(setup.id() - 1);
        // The library's factory makes the same server, but on all interfaces.
        rpc = new BoltRpcServer(new RpcServer(LOOPBACK, self.getPort(), true));
        RaftRpcServerFactory.addRaftRequestProcessors(rpc);
        NodeManager.getInstance().addAddress(self.getEndpoint());
        if (!rpc.init(null)) {
            throw new IOException("cannot listen on " + self);
        }
        if (setup.options().contains(NodeOption.MANY_GROUPS)) {
            // RocksDB preallocates a file of the write buffer's size for every replica.
            StorageOptionsFactory.registerRocksDBColumnFamilyOptions(
                    RocksDBLogStorage.class,
                    StorageOptionsFactory.getDefaultRocksDBColumnFamilyOptions().setWriteBufferSize(16 << 20));
        } else {
            add("benchmark", new NodeOptions());
        }
    }

    /** SOFAJRaft creates its own Bolt clients, which only system properties can configure. */
    private static void enableTls(SharedCertificate certificate) {
        for (String side : List.of("bolt.server.ssl.", "bolt.client.ssl.")) {
            System.setProperty(side + "enable", "true");
            System.setProperty(side + "keystore", certificate.file().toString());
            System.setProperty(side + "keystore.password", SharedCertificate.PASSWORD);
            System.setProperty(side + "keystore.type", SharedCertificate.STORE_TYPE);
        }
        System.setProperty("bolt.server.ssl.clientAuth", "true");
        System.setProperty("bolt.server.ssl.kmf.algorithm", "SunX509");
        System.setProperty("bolt.client.ssl.tmf.algorithm", "SunX509");
    }

    private void add(String group, NodeOptions options) throws IOException {
        Path dir = Files.createDirectories(setup.dir().resolve(group));
        options.setLogUri(dir.resolve("log").toString());
        options.setRaftMetaUri(dir.resolve("meta").toString());
        options.setInitialConf(new Configuration(voters));
        options.setFsm(new Acknowledger());
        // A node's own timers tick every millisecond, even while the benchmark measures another system.
        options.setSharedTimerPool(true);
        options.setSharedElectionTimer(true);
        options.setSharedVoteTimer(true);
        options.setSharedStepDownTimer(true);
        options.setSharedSnapshotTimer(true);
        RaftOptions raft = options.getRaftOptions();
        raft.setSync(true);
        raft.setSyncMeta(true);
        raft.setOpenStatistics(false);
        if (setup.options().contains(NodeOption.MANY_READS)) {
            raft.setApplyBatch(READ_BATCH);
        }
        if (setup.options().contains(NodeOption.LEASE_READS)) {
            raft.setReadOnlyOptions(ReadOnlyOption.ReadOnlyLeaseBased);
        }
        groups.add(RaftServiceFactory.createAndInitRaftNode(group, self, options));
    }

    private void addOneOfMany(String group) throws IOException {
        NodeOptions options = new NodeOptions();
        options.setRpcProcessorThreadPoolSize(6);
        // A long timeout keeps the leaders balanced under load. It also makes heartbeats rare, so that they do not
        // disturb the measurements of other systems.
        options.setElectionTimeoutMs(60_000);
        ThreadPoolsFactory.registerThreadPool(group, groupTasks);
        add(group, options);
    }

    @Override
    public boolean leads() {
        return groups.get(0).isLeader() && groups.get(0).listAlivePeers().size() == voters.size();
    }

    @Override
    public boolean isLeader() {
        return groups.get(0).isLeader();
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
        if (!setup.options().contains(NodeOption.QUEUE_LIMIT)) {
            return propose(groups.get(0), command);
        }
        // The library's own bound, disruptorBufferSize, counts events instead of unapplied commands.
        return permits.tryAcquire()
                ? propose(groups.get(0), command).whenComplete((result, failure) -> permits.release())
                : CompletableFuture.failedFuture(new IllegalStateException("too many tasks are outstanding"));
    }

    private static CompletableFuture<?> propose(Node node, byte[] command) {
        CompletableFuture<Status> result = new CompletableFuture<>();
        node.apply(new Task(ByteBuffer.wrap(command), status -> complete(result, status)));
        return result;
    }

    /** The node's options decide between a round of heartbeats and the lease, whatever the policy. */
    @Override
    public CompletableFuture<?> read(ReadPolicy policy) {
        CompletableFuture<Status> result = new CompletableFuture<>();
        groups.get(0).readIndex(new byte[0], new ReadIndexClosure(readTimeoutMillis) {
            @Override
            public void run(Status status, long index, byte[] context) {
                complete(result, status);
            }
        });
        return result;
    }

    private static void complete(CompletableFuture<Status> result, Status status) {
        if (status.isOk()) {
            result.complete(status);
        } else {
            result.completeExceptionally(new IllegalStateException(status.toString()));
        }
    }

    /** Clients are assigned to the groups in turn, and run in the process that leads their group. */
    @Override
    public List<Supplier<CompletableFuture<?>>> clients(int concurrency, byte[] command) {
        return IntStream.range(0, concurrency)
                .mapToObj(client -> groups.get(client % groups.size()))
                .filter(Node::isLeader)
                .<Supplier<CompletableFuture<?>>>map(node -> () -> propose(node, command.clone()))
                .toList();
    }

    @Override
    public String reply(String[] words) throws IOException, InterruptedException {
        return switch (words[0]) {
            case "grow" -> {
                while (groups.size() < Integer.parseInt(words[1])) {
                    addOneOfMany("group-" + groups.size());
                }
                yield "";
            }
            case "cost" -> {
                cost.setMillis(Long.parseLong(words[1]));
                yield "";
            }
            case "term" -> call(groups.get(0), "getCurrentTerm");
            case "campaign" -> Boolean.toString(campaign());
            default -> Server.super.reply(words);
        };
    }

    /** Starts elections for this process's share of the groups, and returns whether it already led them all. */
    private boolean campaign() {
        boolean led = true;
        for (int group = setup.id() - 1; group < groups.size(); group += voters.size()) {
            if (!groups.get(group).isLeader()) {
                call(groups.get(group), "tryElectSelf");
                led = false;
            }
        }
        return led;
    }

    /** No public method starts an election before the timeout, or returns the term. */
    private static String call(Node node, String name) {
        try {
            Method method = NodeImpl.class.getDeclaredMethod(name);
            method.setAccessible(true);
            return String.valueOf(method.invoke(node));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot call " + name + ": " + e, e);
        }
    }

    @Override
    public void close() {
        groups.forEach(Node::shutdown);
        try {
            for (Node node : groups) {
                node.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        rpc.shutdown();
        groupTasks.shutdown();
    }

    private final class Acknowledger extends StateMachineAdapter {

        @Override
        public void onApply(Iterator entries) {
            for (; entries.hasNext(); entries.next()) {
                cost.pay();
                Closure done = entries.done();
                if (done != null) {
                    done.run(Status.OK());
                }
            }
        }
    }
}
