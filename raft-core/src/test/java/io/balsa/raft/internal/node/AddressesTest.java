package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.balsa.raft.Command;
import io.balsa.raft.MemberStatus;
import io.balsa.raft.MembershipAdmin;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.MemoryStorage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("AddressesTest: A node checks addresses and sizes against its transport")
class AddressesTest {

    private final List<String> trace = new CopyOnWriteArrayList<>();
    private final TracedTransport transport = new TracedTransport(trace);
    private final MemoryStorage store = new MemoryStorage();

    @AutoClose
    private final CapturedLog log = new CapturedLog(Level.WARN);

    private String logged() {
        return log.containing("").toString();
    }

    private RaftNode.Builder builder(String... addresses) {
        RaftNode.Builder builder = RaftNode.builder()
                .cluster("test")
                .id(1)
                .stateMachine(Command::data)
                .storage(new TracedStorage(trace, store))
                .transport(transport);
        for (int i = 0; i < addresses.length; i++) {
            builder.member(i + 1L, addresses[i]);
        }
        return builder;
    }

    private void storeMembership(String first, String second) {
        Membership members = Membership.ofVoters(List.of(Member.of(1, first), Member.of(2, second)));
        store.open(new NodeIdentity("test", NodeId.of(1), 1), members);
        store.writeHardState(new HardState(1, Optional.empty()));
        store.append(EntryRun.of(1, 1, EntryKind.MEMBERSHIP, List.of(members.encode())));
        store.sync();
        store.close();
    }

    private static List<String> addressProblems(RaftNode node) {
        return node.health().problems().stream()
                .filter(problem -> problem.kind() == RaftHealth.Kind.ADDRESS)
                .map(RaftHealth.Problem::sentence)
                .toList();
    }

    @Test
    @DisplayName("and names every unusable one that it would bootstrap with, then starts once they are corrected")
    void bootstrap() {
        try (RaftNode node = builder("bad1", "bad2").learner(3, "bad3").build()) {
            assertThatThrownBy(node::start)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContainingAll("bad1", "bad2", "bad3");
        }
        try (RaftNode node = builder("a", "b").learner(3, "c").build()) {
            node.start();
            assertThat(node.members()).extracting(MemberStatus::address).containsExactly("a", "b", "c");
        }
    }

    @Test
    @DisplayName("and does not join through an unusable one")
    void join() {
        try (RaftNode node = builder().member(2, "bad").join().build()) {
            assertThatThrownBy(node::start).hasMessageContaining("cannot dial bad");
        }
    }

    @Test
    @DisplayName("and only warns of an unusable one that the stored membership replaces")
    void replacedByStore() {
        storeMembership("a", "b");

        assertStartsWithWarning(builder("a", "bad"));
    }

    @Test
    @DisplayName("and only warns of an unusable one that is overridden")
    void replacedByOverride() {
        assertStartsWithWarning(builder("a", "bad").addressOverride(2, "b"));
    }

    private void assertStartsWithWarning(RaftNode.Builder builder) {
        try (RaftNode node = builder.build()) {
            node.start();
            assertThat(transport.peers).containsExactly(Member.of(2, "b"));
        }
        assertThat(logged()).contains("cannot dial bad; correct the configured members");
    }

    @Test
    @DisplayName("and grows from a sole member only once its placeholder is changed")
    void placeholderChanged() {
        Membership sole = Membership.ofVoters(List.of(Member.of(1, "bad")));
        try (SteppedNode leader = new SteppedNode(sole, SteppedNode.config().build(), store)
                .start()
                .lead()) {
            MembershipAdmin admin = leader.node.membership();
            assertThatThrownBy(() -> admin.addLearner(2, "b"))
                    .hasMessageContainingAll("cannot dial bad", "changeAddress", "override");

            var added = admin.changeAddress(1, "a").thenCompose(changed -> admin.addLearner(2, "b"));
            leader.agents.runAll();

            assertThat(added).isCompleted();
        }
    }

    @Test
    @DisplayName("and grows from a sole member whose placeholder is overridden")
    void placeholderOverridden() {
        try (RaftNode node = builder("bad").addressOverride(1, "a").build()) {
            node.start();

            assertThatCode(() -> node.membership().addLearner(2, "b").cancel(false))
                    .doesNotThrowAnyException();
        }
    }

    @Test
    @DisplayName("and refuses a wrong override before it touches the storage")
    void wrongOverride() {
        assertThatThrownBy(builder("a", "b").addressOverride(2, "bad")::build).hasMessageContaining("cannot dial bad");
        assertThatThrownBy(() -> builder().addressOverride(2, "a").addressOverride(2, "b"))
                .hasMessageContaining("two address overrides");
        assertThat(trace).isEmpty();
    }

    @Test
    @DisplayName("but lets a sole member keep a placeholder")
    void soleMember() {
        try (RaftNode node = builder("bad").build()) {
            node.start();

            assertThat(addressProblems(node)).isEmpty();
        }
    }

    @Test
    @DisplayName("and reports a sole voter's move until the membership has the new address")
    void movedSoleVoter() {
        runAlone("old", node -> {});

        runAlone("new", node -> {
            assertThat(addressProblems(node))
                    .singleElement()
                    .asString()
                    .contains("lists it at old", "'readdress 1 new'");
            assertThat(node.health().ready()).isTrue();

            node.membership().changeAddress(1, "new").join();

            await().until(() -> addressProblems(node).isEmpty());
        });
    }

    @Test
    @DisplayName("but sees no move in a sole voter's outdated bootstrap address")
    void outdatedBootstrapAddress() {
        runAlone("old", node -> node.membership().changeAddress(1, "new").join());

        runAlone("old", node -> assertThat(addressProblems(node)).isEmpty());
    }

    @Test
    @DisplayName("and sees no move in another spelling of the loopback address")
    void loopbackSpellings() {
        runAlone("http://127.0.0.1:7001", node -> {});

        for (String spelling : List.of("http://localhost:7001", "localhost:7001", "http://[::1]:7001")) {
            runAlone(spelling, node -> assertThat(addressProblems(node)).isEmpty());
        }
        runAlone("localhost:7002", node -> assertThat(addressProblems(node)).hasSize(1));
    }

    @Test
    @DisplayName("and sees no move to a placeholder")
    void movedToPlaceholder() {
        runAlone("old", node -> {});

        runAlone("bad", node -> assertThat(addressProblems(node)).isEmpty());
    }

    private void runAlone(String address, Consumer<RaftNode> whileLeading) {
        try (RaftNode node =
                builder(address).transport(new TracedTransport(trace)).build()) {
            node.start();
            await().until(() ->
                    node.health().ready() && node.status().membershipIndex() > 0); // the log has the address
            node.propose(new byte[1]).join();
            whileLeading.accept(node);
        }
    }

    @Test
    @DisplayName("and appends no unusable one")
    void changes() {
        try (SteppedNode leader = new SteppedNode(3).start().lead()) {
            MembershipAdmin admin = leader.node.membership();
            long last = leader.status().lastIndex();
            List<Supplier<CompletableFuture<?>>> changes = List.of(
                    () -> admin.addLearner(4, "bad"),
                    () -> admin.addVoter(4, "bad"),
                    () -> admin.replace(3, 4, "bad"),
                    () -> admin.changeAddress(3, "bad"),
                    () -> admin.change(MembershipChange.begin().alter(Member.of(3, "bad"))));

            changes.forEach(change -> assertThatThrownBy(() -> change.get().cancel(false))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("cannot dial bad"));

            leader.agents.runAll();
            assertThat(leader.status().lastIndex()).isEqualTo(last);
        }
    }

    @Test
    @DisplayName("and opens a store that holds an unusable one")
    void stored() {
        storeMembership("a", "bad");

        try (RaftNode node = builder("a", "b").build()) {
            node.start();

            assertThat(node.health().live()).isTrue();
            assertThat(addressProblems(node)).anyMatch(problem -> problem.contains("cannot dial bad"));
        }
    }

    @Test
    @DisplayName("and reports a configured address that it ignores")
    void ignored() {
        storeMembership("old1", "old2");

        try (RaftNode node = builder("old1", "new2").build()) {
            node.start();

            assertThat(transport.peers).containsExactly(Member.of(2, "old2"));
            assertThat(addressProblems(node)).singleElement().asString().contains("new2", "ignored", "old2");
        }
    }

    @Test
    @DisplayName("and does not report another spelling of the stored address")
    void respelled() {
        storeMembership("http://host:1", "http://host:2");

        try (RaftNode node = builder("host:1", "host:3").build()) {
            node.start();

            assertThat(addressProblems(node)).singleElement().asString().contains("host:3", "ignored");
        }
    }

    @Test
    @DisplayName("and reports an override that only drops the https that the transport refuses")
    void overriddenScheme() {
        storeMembership("http://host:1", "https://host:2");

        try (RaftNode node = builder("host:1", "host:2")
                .addressOverride(1, "host:1")
                .addressOverride(2, "host:2")
                .build()) {
            node.start();

            assertThat(addressProblems(node)).singleElement().asString().contains("https://host:2", "override");
        }
    }

    @Test
    @DisplayName("and uses overrides without a quorum or a change to the membership")
    void overridden() {
        storeMembership("old1", "old2");

        try (RaftNode node = builder("new1", "new2")
                .addressOverride(1, "new1")
                .addressOverride(2, "new2")
                .build()) {
            node.start();

            assertThat(transport.peers).containsExactly(Member.of(2, "new2"));
            assertThat(transport.advertised).isEqualTo("new1");
            assertThat(node.members()).extracting(MemberStatus::address).containsExactly("old1", "old2");
            assertThat(addressProblems(node)).hasSize(2).allMatch(problem -> problem.contains("remove the override"));
        }
    }

    @Test
    @DisplayName("and names every setting whose messages would not fit a frame")
    void frameLimit() {
        transport.maxFrameBytes = 4096;
        RaftConfig config = RaftConfig.builder()
                .maxCommandBytes(5000)
                .maxBatchBytes(5000)
                .snapshots(SnapshotConfig.builder().chunkBytes(5000).build())
                .build();

        assertThatThrownBy(builder("a", "b").config(config)::build)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(
                        "maxCommandBytes", "maxBatchBytes", "chunkBytes", "divergenceInterval", "4096");
    }

    @Test
    @DisplayName("and refuses a member with which snapshot chunks would no longer fit")
    void membershipGrows() {
        transport.maxFrameBytes = (1 << 20) + 2048;
        RaftConfig config = RaftConfig.builder()
                .snapshots(SnapshotConfig.builder().chunkBytes(1 << 20).build())
                .build();

        try (RaftNode node = builder("a", "b").config(config).build()) {
            assertThatThrownBy(() -> node.membership().addLearner(3, "c".repeat(1024)))
                    .hasMessageContaining("chunkBytes");
        }
    }

    @Test
    @DisplayName("and lowers default sizes to what fits a frame, with a warning")
    void defaultSizes() {
        transport.maxFrameBytes = 32 * 1024;

        try (RaftNode node = builder("a", "b").build()) {
            node.start();

            assertThatThrownBy(() -> node.propose(new byte[32 * 1024]).join()).hasMessageContaining("at most 31744");
        }
        assertThat(logged()).contains("lowered maxCommandBytes", "lowered maxBatchBytes", "lowered chunkBytes");
    }
}
