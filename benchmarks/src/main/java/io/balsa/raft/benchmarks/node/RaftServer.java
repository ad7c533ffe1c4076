package io.balsa.raft.benchmarks.node;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.benchmarks.measure.MeteredDisk;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.transport.http.Tls;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A node of the library, with a state machine that does next to nothing and a disk whose syncs are measured. */
final class RaftServer implements Server {

    private final CountingMachine machine = new CountingMachine();
    private final HttpTransport http;
    private final RaftNode node;
    private final boolean sharesSession;
    private @Nullable CompletableFuture<RaftSession> session;
    private @Nullable RaftEndpoint endpoint;
    private CompletableFuture<Long> submitted = CompletableFuture.completedFuture(0L);

    /** Starts a node, after {@code settings} has adjusted its builder. */
    RaftServer(ServerSetup setup, UnaryOperator<RaftNode.Builder> settings) {
        this(setup, Optional.empty(), settings);
    }

    RaftServer(ServerSetup setup, Optional<Tls> tls, UnaryOperator<RaftNode.Builder> settings) {
        sharesSession = setup.options().contains(NodeOption.SHARED_SESSION);
        List<Integer> ports = setup.ports();
        HttpTransport.Builder transport = HttpTransport.builder().listen("127.0.0.1:" + ports.get(setup.id() - 1));
        tls.ifPresent(transport::tls);
        http = transport.build();
        RaftNode.Builder builder = RaftNode.builder()
                .cluster("benchmark")
                .id(setup.id())
                .config(setup.config())
                .stateMachine(machine)
                .storage(FileStorage.on(new MeteredDisk(new NioDisk(setup.dir()), setup.meter())))
                .transport(http);
        for (int i = 0; i < ports.size(); i++) {
            builder.member(i + 1, (tls.isPresent() ? "https" : "http") + "://127.0.0.1:" + ports.get(i));
        }
        node = settings.apply(builder).build();
        node.start();
    }

    RaftNode node() {
        return node;
    }

    /** False until the first entry of the term is applied, because a new leader may lose its leadership at once. */
    @Override
    public boolean leads() {
        RaftStatus status = node.status();
        return status.isLeader() && status.appliedIndex() > 0 && status.appliedIndex() == status.lastIndex();
    }

    @Override
    public boolean isLeader() {
        return node.status().isLeader();
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
        return sharesSession ? session().thenCompose(shared -> shared.propose(command)) : node.propose(command);
    }

    /** Opened on first use, when this node leads. */
    private synchronized CompletableFuture<RaftSession> session() {
        if (session == null || session.isCompletedExceptionally()) {
            session = RaftSession.open(node.sessions());
        }
        return session;
    }

    @Override
    public CompletableFuture<?> read(ReadPolicy policy) {
        return node.read(policy, machine::commands);
    }

    @Override
    public String openEndpoint() {
        if (endpoint == null) {
            endpoint = RaftEndpoint.builder(node).start();
        }
        return endpoint.uri().toString();
    }

    @Override
    public String reply(String[] words) throws IOException, InterruptedException {
        return switch (words[0]) {
            case "cost" -> {
                machine.cost().setMillis(Long.parseLong(words[1]));
                yield "";
            }
            case "pad" -> {
                machine.padSnapshots(Integer.parseInt(words[1]));
                yield "";
            }
            case "cover" ->
                Long.toString(node.snapshots()
                        .covering(node.status().appliedIndex())
                        .join()
                        .index());
            case "snapshot-index" ->
                Long.toString(node.snapshots().latest().map(SnapshotInfo::index).orElse(0L));
            case "received" ->
                Long.toString(http.links().stream()
                        .mapToLong(link -> link.received().bytes())
                        .sum());
            case "submit" -> {
                submitted = node.propose(new byte[Integer.parseInt(words[1])]).thenApply(applied -> applied.index());
                yield "";
            }
            case "submitted" -> Long.toString(submitted.getNow(0L));
            case "applied" -> Long.toString(node.status().appliedIndex());
            case "term" -> Long.toString(node.status().term());
            case "ready" -> Boolean.toString(node.health().ready());
            case "overloaded" -> Boolean.toString(node.health().has(RaftHealth.Kind.OVERLOADED));
            default -> Server.super.reply(words);
        };
    }

    @Override
    public void close() {
        if (endpoint != null) {
            endpoint.close();
        }
        node.close();
    }
}
