package io.balsa.raft.transport.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.ForwardingTransport;
import io.balsa.raft.transport.Transport;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("MemberAddressesTest: The members' addresses")
@Timeout(60)
class MemberAddressesTest {

    @AutoClose
    private final Nodes nodes = new Nodes("shop");

    private RaftNode.Builder http(int id, String address) {
        return nodes.builder(id).transport(Server.builder().listen(address).build());
    }

    /** A network in memory, which claims to have socket addresses. It never dials one. */
    private Transport sockets() {
        return new ForwardingTransport(nodes.network.transport()) {
            @Override
            public boolean hasSocketAddresses() {
                return true;
            }
        };
    }

    @Test
    @DisplayName("may be spelled differently in a bootstrap, which stores one node's text")
    void bootstrapWithOtherSpellings() throws IOException {
        List<Integer> ports = Ports.free(2);
        String first = "127.0.0.1:" + ports.get(0);
        String second = "127.0.0.1:" + ports.get(1);
        nodes.start(http(1, first).member(1, first).member(2, second).explicitBootstrap());
        nodes.start(http(2, second)
                .member(1, "http://" + first)
                .member(2, "HTTP://" + second + "/")
                .explicitBootstrap());

        nodes.get(1).membership().bootstrap().join();

        await().until(() -> nodes.get(2).status().membershipIndex() > 0);
        assertThat(nodes.get(2).status().membership().members().values())
                .extracting(Member::address)
                .containsExactly(first, second);
    }

    @ParameterizedTest
    @CsvSource({"ids or roles, c:1, 0, true", "addresses, d:1, 0, false", "priorities, http://c:1, 5, false"})
    @DisplayName("are one of the fields that a refused bootstrap names")
    @Tag("long")
    void refusalNamesTheField(String field, String third, int priority, boolean learner) {
        for (int id = 1; id <= 3; id++) {
            RaftNode.Builder builder =
                    nodes.builder(id).transport(sockets()).member(1, "a:1").member(2, "b:1");
            if (id != 2) {
                builder.member(3, "c:1");
            } else {
                (learner ? builder.learner(3, third) : builder.member(3, third)).priority(1, priority);
            }
            nodes.start(builder.explicitBootstrap());
        }

        assertThatThrownBy(nodes.get(1).membership().bootstrap()::join)
                .hasMessageContainingAll("of node 2 differ", "in their " + field)
                .hasMessageNotContaining("as written");
    }

    @ParameterizedTest
    @CsvSource({
        "0.0.0.0:1, b:1, 0.0.0.0:1 of node 1 is a wildcard",
        "a:1, http://[::]:1, [::]:1 of node 2 is a wildcard",
        "127.0.0.1:1, localhost:1, nodes 1 and 2 have the same address",
        "a:1, HTTPS://A:01, nodes 1 and 2 have the same address"
    })
    @DisplayName("are checked at an empty node's start, but not once it has data, nor if they are opaque")
    @Tag("long")
    void checkedOnlyWhileEmpty(String first, String second, String problem) {
        MemoryStorage store = new MemoryStorage();
        RaftNode empty = nodes.add(pair(1, first, second).transport(sockets()));
        assertThatThrownBy(empty::start)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(problem);
        nodes.stop(1);

        nodes.start(pair(1, first, second).storage(store));
        nodes.start(pair(2, first, second));
        await().until(() -> nodes.get(1).status().membershipIndex() > 0);
        nodes.stop(1);
        RaftNode old = nodes.start(pair(1, first, second).storage(store).transport(sockets()));

        await().ignoreExceptions()
                .until(() -> (old.status().isLeader() ? old : transferTo(old))
                                .membership()
                                .setPriority(2, 1)
                                .join()
                        != null);
        assertThat(old.status().membership().members().values())
                .extracting(Member::address)
                .containsExactly(first, second);
    }

    @ParameterizedTest
    @CsvSource({"0.0.0.0:1, true", "0.0.0.0:1, false", "b:1, true", "b:1, false"})
    @DisplayName("do not keep an emptied member out that follows the advice of its refusal")
    @Tag("long")
    void emptiedMemberReturns(String mistake, boolean joins) {
        for (int id = 1; id <= 3; id++) {
            nodes.start(pair(id, "a:1", "b:1").member(3, mistake).explicitBootstrap());
        }
        nodes.get(1).membership().bootstrap().join();
        await().until(() ->
                nodes.get(3).health().ready() && nodes.get(2).health().ready());
        nodes.stop(3);
        MemoryStorage store = new MemoryStorage();
        RaftNode emptied = nodes.add(
                pair(3, "a:1", "b:1").member(3, mistake).storage(store).transport(sockets()));
        assertThatThrownBy(emptied::start).hasMessageContainingAll("correct the list", "running cluster", "--join");
        nodes.stop(3);

        RaftNode.Builder advised = pair(3, "a:1", "b:1").storage(store).transport(sockets());
        RaftNode back = nodes.start((joins ? advised.join() : advised.member(3, "c:1")).explicitBootstrap());

        await().until(() -> back.health().ready()
                && back.status().membership().isVoter(back.identity().node())
                && back.status().membership().storeOf(back.identity().node())
                        == back.identity().storeId());
    }

    @Test
    @DisplayName("count localhost as 127.0.0.1 between two members, and keep the name that was given")
    void localhost() {
        nodes.start(nodes.builder(1).member(1, "127.0.0.1:1").transport(sockets()));
        var admin = nodes.leader().membership();
        admin.addLearner(2, "localhost:2").join();

        assertInUse(admin.addLearner(3, "http://LOCALHOST:1"));
        assertInUse(admin.addLearner(3, "127.0.0.1:2"));
        assertInUse(admin.changeAddress(2, "localhost:1"));
        admin.changeAddress(2, "127.0.0.1:2").join();
        MembershipChange replace =
                MembershipChange.begin().remove(NodeId.of(2)).addLearner(Member.of(3, "localhost:2"));
        assertThat(admin.change(replace).join().members().values())
                .extracting(Member::address)
                .containsExactly("127.0.0.1:1", "localhost:2");
    }

    private RaftNode transferTo(RaftNode node) {
        nodes.get(2).transferLeadership(1).join();
        return node;
    }

    private RaftNode.Builder pair(int id, String first, String second) {
        return nodes.builder(id).member(1, first).member(2, second);
    }

    @Test
    @DisplayName("are not checked among the seeds of a joining node, but in a self-managed node's own address")
    void joining() {
        nodes.start(pair(3, "0.0.0.0:1", "0.0.0.0:1").transport(sockets()).join());
        RaftNode managed = nodes.add(pair(4, "a:1", "b:1")
                .member(3, "c:1")
                .transport(sockets())
                .selfManaged("0.0.0.0:1", MembershipPolicy.voters(3)));

        assertThatThrownBy(managed::start).hasMessageContaining("of node 4 is a wildcard");
    }

    @Test
    @DisplayName("are compared in any spelling when the membership changes")
    void changes() {
        nodes.start(nodes.builder(1).member(1, "a:1").transport(sockets()));
        var admin = nodes.leader().membership();
        admin.addLearner(2, "http://b:1").join();

        assertInUse(admin.addLearner(3, "B:1"));
        assertInUse(admin.changeAddress(2, "http://a:1"));
        assertInUse(admin.change(
                MembershipChange.begin().addLearner(Member.of(3, "c:1")).addLearner(Member.of(4, "C:1"))));
        assertThatThrownBy(() -> admin.addLearner(3, "[::]:1").join()).hasMessageContaining("is a wildcard");
        assertThatThrownBy(() -> admin.changeAddress(2, "0.0.0.0:1").join()).hasMessageContaining("is a wildcard");
        MembershipChange repeated = MembershipChange.begin().addLearner(Member.of(2, "b:1"));
        assertThat(admin.ensure(repeated).join().members().values())
                .extracting(Member::address)
                .containsExactly("a:1", "http://b:1");
    }

    @Test
    @DisplayName("stay text if the transport's are opaque")
    void opaque() {
        nodes.start(nodes.builder(1).member(1, "queue:1"));
        var admin = nodes.leader().membership();

        admin.addLearner(2, "Queue:01").join();

        assertThat(admin.addLearner(3, "0:0").join().members().values())
                .extracting(Member::address)
                .containsExactly("queue:1", "Queue:01", "0:0");
    }

    private static void assertInUse(CompletableFuture<?> change) {
        assertThatThrownBy(change::join)
                .cause()
                .isInstanceOfSatisfying(
                        ChangeRefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(ChangeRefusal.ADDRESS_IN_USE));
    }
}
