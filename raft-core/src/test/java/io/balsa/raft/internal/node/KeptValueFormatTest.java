package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.LocalCluster.get;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.CommandValidator;
import io.balsa.raft.Levels;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateContents;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every call of a state machine sees the value format with which its group began, and the library level of its state. */
final class KeptValueFormatTest {

    private static final NodeId SELF = NodeId.of(1);

    private final MemoryStorage storage = new MemoryStorage();
    private final Set<String> seen = ConcurrentHashMap.newKeySet();

    @ParameterizedTest
    @CsvSource({"2, ORIGINAL", "3, STABLE", "4, STABLE"})
    void afterAnUpgradeAndARestart(int firstLevel, String encoding) throws Exception {
        try (RaftNode node = start(new SupportedLevels(firstLevel, 1, 1))) {
            get(node.propose(bytes("a")));
        }
        try (RaftNode node = start(SupportedLevels.DEFAULT)) {
            get(node.features().activate(new Levels(Levels.LATEST_LIBRARY, 1)));
            assertThat(seen)
                    .contains("apply " + encoding + " at level " + firstLevel)
                    .filteredOn(call -> !call.endsWith(" " + firstLevel))
                    .as("the trial of a snapshot")
                    .containsExactlyInAnyOrder(
                            "capture " + encoding + " at level " + Levels.LATEST_LIBRARY,
                            "write " + encoding + " at level " + Levels.LATEST_LIBRARY);
            seen.clear();
            get(node.snapshots().covering(get(node.readIndex())));
        }

        try (RaftNode node = start(SupportedLevels.DEFAULT)) {
            get(node.propose(bytes("b")));
            get(node.read(ReadPolicy.LINEARIZABLE, () -> see("read")));
            get(node.awaitChange(bytes("watch"), bytes("outdated"), Duration.ofMinutes(1)));
        }

        seen.removeIf(call -> call.startsWith("validate")); // it gets only the level
        assertThat(seen)
                .containsExactlyInAnyOrderElementsOf(
                        List.of("apply", "capture", "write", "restore", "read", "watch").stream()
                                .map(call -> call + " " + encoding + " at level " + Levels.LATEST_LIBRARY)
                                .toList());
    }

    @Test
    void everyCallSeesTheLibraryLevelOfItsState() throws Exception {
        SupportedLevels earlier = new SupportedLevels(5, 1, 1);
        try (RaftNode node = start(earlier)) {
            get(node.propose(bytes("a")));
            get(node.snapshots().covering(get(node.readIndex())));
        }

        try (RaftNode node = start(SupportedLevels.DEFAULT)) {
            long index = get(node.propose(bytes("b"))).index();
            get(node.read(ReadPolicy.LINEARIZABLE, () -> see("read")));
            get(node.awaitChange(bytes("watch"), bytes("outdated"), Duration.ofMinutes(1)));
            get(node.captureContents(index)).close();
        }

        assertThat(seen)
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of("validate", "apply", "capture", "write", "restore", "read", "watch", "verify")
                                .map(call -> call + " STABLE at level 5")
                                .toList());
        assertThat(Call.current()).isSameAs(Call.NONE);
    }

    private byte[] see(String call) {
        seen.add(call + " " + Call.current().format());
        return new byte[1];
    }

    private RaftNode start(SupportedLevels levels) throws Exception {
        RaftConfig config = RaftConfig.defaults();
        NodeParts parts = SteppedNode.parts(
                SteppedNode.voters(1), new Witness(), storage, new LocalNetwork(1).transport(), config);
        RaftNode node = new NodeRuntime(parts, NodeEnvironment.production(SELF, config.idleStrategy()), levels);
        node.start();
        get(node.awaitLeader());
        get(node.barrier());
        return node;
    }

    private final class Witness implements StateMachine, QueryHandler, CommandValidator {
        @Override
        public void validate(ByteBuffer command) {
            see("validate");
        }

        @Override
        public Optional<StateContents> captureContents() {
            see("verify");
            return Optional.of(parts -> {});
        }

        @Override
        public byte[] apply(Command command) {
            return see("apply");
        }

        @Override
        public byte[] query(byte[] query) {
            return see("watch");
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            see("capture");
            return Optional.of(out -> out.write(see("write")));
        }

        @Override
        public void restore(InputStream in) {
            see("restore");
        }
    }
}
