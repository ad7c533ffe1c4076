package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.machine.NoApplication;
import io.balsa.raft.storage.ForwardingStorage;
import io.balsa.raft.storage.Storage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** A {@link SteppedCluster} in which some nodes are witnesses. It remembers the acknowledged commands. */
final class WitnessCluster implements AutoCloseable {

    private static final RaftConfig CONFIG = SteppedNode.config()
            .preVote(true)
            .snapshots(SnapshotConfig.builder()
                    .everyEntries(10)
                    .trailingEntries(2)
                    .chunkBytes(1024)
                    .build())
            .build();

    /** The nodes that run as witnesses from their next start. */
    final Set<Long> witnesses = new HashSet<>();

    final List<String> acknowledged = new ArrayList<>();
    final SteppedCluster stepped;
    long witnessFreeBytes = Long.MAX_VALUE;

    WitnessCluster(int size, long... witnessIds) {
        this(CONFIG, size, witnessIds);
    }

    WitnessCluster(RaftConfig config, int size, long... witnessIds) {
        LongStream.of(witnessIds).forEach(witnesses::add);
        stepped = new SteppedCluster(
                SteppedNode.voters(LongStream.rangeClosed(1, size).toArray()), config, this::inRole);
        stepped.awaitLeader();
        advance(3);
    }

    private NodeParts inRole(NodeParts parts) {
        boolean isWitness = witnesses.contains(parts.self().value());
        ((SteppedNode.Recorder) parts.stateMachine()).takesSnapshots = true;
        Storage measured = new ForwardingStorage(parts.storage()) {
            @Override
            public long usableBytes() {
                return isWitness ? witnessFreeBytes : Long.MAX_VALUE;
            }
        };
        return new NodeParts(
                parts.cluster(),
                parts.self(),
                parts.initialMembership(),
                isWitness ? new NoApplication() : parts.stateMachine(),
                measured,
                parts.transport(),
                parts.config(),
                parts.callbackExecutor(),
                parts.events(),
                parts.options());
    }

    RaftNode node(long id) {
        return stepped.node(id);
    }

    void advance(int seconds) {
        stepped.advance(Duration.ofSeconds(seconds));
    }

    /** Waits until a full replica leads. */
    long leader() {
        for (int i = 0; i < 30; i++) {
            for (long id = 1; id < 10; id++) {
                if (stepped.isRunning(id)
                        && !witnesses.contains(id)
                        && node(id).status().isLeader()) {
                    return id;
                }
            }
            advance(1);
        }
        throw new AssertionError("no full replica leads");
    }

    void write(int count) {
        long leader = leader();
        for (int i = 0; i < count; i++) {
            String command = "command-" + acknowledged.size();
            assertThat(stepped.propose(leader, command)).isCompleted();
            acknowledged.add(command);
        }
    }

    void restartEmpty(long id) {
        stepped.stop(id);
        stepped.wipe(id);
        stepped.start(id);
    }

    /** Advances the time until the request has ended, for at most ten minutes. */
    <T> CompletableFuture<T> ended(CompletableFuture<T> request) {
        stepped.settle();
        for (int i = 0; i < 600 && !request.isDone(); i++) {
            advance(1);
        }
        return request;
    }

    long firstLogIndex(long id) {
        return stepped.server(id).running().snapshots().firstLogIndex().getAsLong();
    }

    List<Long> voters() {
        return node(leader()).status().membership().voters().stream()
                .map(NodeId::value)
                .toList();
    }

    List<String> problems(long id, RaftHealth.Kind kind) {
        return node(id).health().problems().stream()
                .filter(problem -> problem.kind() == kind)
                .map(RaftHealth.Problem::sentence)
                .toList();
    }

    void assertHasEveryWrite(long id) {
        advance(1);
        assertThat(stepped.applied(id)).isEqualTo(acknowledged);
    }

    @Override
    public void close() {
        stepped.close();
    }
}
