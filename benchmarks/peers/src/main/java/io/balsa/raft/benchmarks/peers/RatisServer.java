package io.balsa.raft.benchmarks.peers;

import io.balsa.raft.benchmarks.cluster.Network;
import io.balsa.raft.benchmarks.node.Server;
import io.balsa.raft.benchmarks.node.ServerSetup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.TimeDuration;

/** An Apache Ratis node with the segmented log, gRPC and no snapshots. Commands enter in process, without a client. */
final class RatisServer implements Server {

    private static final String LOOPBACK = "127.0.0.1";
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));

    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();
    private final RaftServer server;
    private final RaftServer.Division replica;

    RatisServer(ServerSetup setup, Optional<SharedCertificate> tls) throws IOException {
        Logger.getLogger("").setLevel(Level.WARNING);
        List<RaftPeer> voters = new ArrayList<>();
        for (int port : setup.ports()) {
            voters.add(RaftPeer.newBuilder()
                    .setId("node-" + (voters.size() + 1))
                    .setAddress(LOOPBACK + ":" + port)
                    .build());
        }
        Parameters parameters = new Parameters();
        if (tls.isPresent()) {
            KeyStore.PrivateKeyEntry key = tls.get().load();
            X509Certificate certificate = (X509Certificate) key.getCertificate();
            GrpcConfigKeys.TLS.setConf(
                    parameters,
                    new GrpcTlsConfig(key.getPrivateKey(), certificate, certificate, /* mTlsEnabled= */ true));
        }
        server = RaftServer.newBuilder()
                .setServerId(voters.get(setup.id() - 1).getId())
                .setGroup(RaftGroup.valueOf(GROUP, voters))
                .setProperties(properties(setup))
                .setParameters(parameters)
                .setStateMachine(new Acknowledger())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .build();
        server.start();
        replica = server.getDivision(GROUP);
    }

    private static RaftProperties properties(ServerSetup setup) {
        RaftProperties properties = new RaftProperties();
        GrpcConfigKeys.Server.setHost(properties, LOOPBACK);
        GrpcConfigKeys.Server.setPort(properties, setup.ports().get(setup.id() - 1));
        RaftServerConfigKeys.setStorageDir(properties, List.of(setup.dir().toFile()));
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
        // By default, each advance of the commit index is an entry of its own, with a sync.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // By default, at most 128 writes share a sync.
        RaftServerConfigKeys.Log.setForceSyncNum(properties, RaftServerConfigKeys.Log.QUEUE_ELEMENT_LIMIT_DEFAULT);
        // The default of 1 ms between appends would limit a single client. The value must be positive.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.valueOf(1, TimeUnit.MICROSECONDS));
        // The load never retries, and the default keeps every reply for a minute.
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.ONE_SECOND);
        // Balsa's election timeout: the default of 150 ms is too short for saturated cores.
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.ONE_SECOND);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(2, TimeUnit.SECONDS));
        Network.current().ifPresent(network -> {
            // By default, each append waits for the one before it, which multiplies the latency on a slow disk.
            RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
            if (network.profile().startsWith("regions")) {
                // The default of 8 does not cover a long round trip.
                GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, 128);
            }
        });
        return properties;
    }

    /** Not before both followers have an entry: a leader with one follower has less to do. */
    @Override
    public boolean leads() {
        DivisionInfo info = replica.getInfo();
        long[] matchIndexes = info.getFollowerMatchIndices();
        return info.isLeaderReady()
                && matchIndexes != null
                && Arrays.stream(matchIndexes).allMatch(index -> index >= 0);
    }

    @Override
    public CompletableFuture<?> propose(byte[] command) {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(server.getId())
                .setGroupId(GROUP)
                .setCallId(calls.incrementAndGet())
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(command)))
                .setType(RaftClientRequest.writeRequestType())
                .build();
        try {
            // The server's method of this name blocks on a handoff to another thread, then calls the replica's.
            return ((RaftClientAsynchronousProtocol) replica)
                    .submitClientRequestAsync(request)
                    .thenAccept(RatisServer::checkSuccess);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Ratis reports a refusal in the reply, not by failing the future. */
    private static void checkSuccess(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw new IllegalStateException("Ratis refused a command: " + reply.getException(), reply.getException());
        }
    }

    @Override
    public void close() {
        try {
            server.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class Acknowledger extends BaseStateMachine {

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            updateLastAppliedTermIndex(
                    transaction.getLogEntry().getTerm(),
                    transaction.getLogEntry().getIndex());
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
    }
}
