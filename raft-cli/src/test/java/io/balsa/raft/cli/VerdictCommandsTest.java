package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.TypedStateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@DisplayName("VerdictCommandsTest: doctor and skip, after a command has thrown")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class VerdictCommandsTest {
    private static final Protocol<String, Long, String, Long> PROTOCOL =
            new Protocol<>(Codec.utf8(), Codec.int64(), Codec.utf8(), Codec.int64());

    private enum Build {
        THROWS,
        CORRECTED
    }

    private final Nodes nodes = new Nodes("shop");
    private final List<RaftEndpoint> endpoints = new ArrayList<>();
    private volatile Build build = Build.THROWS;

    @AfterEach
    void stop() {
        endpoints.forEach(RaftEndpoint::close);
        nodes.close();
    }

    @Test
    @DisplayName("a failed command is a note, and skip agrees only with its own index")
    void failedCommand() {
        RaftNode node = startHost().group(7);
        long index = node.status().lastIndex() + 1;
        assertThatThrownBy(() -> send(node, "odd")).hasMessageContaining("IllegalStateException at index " + index);

        assertThat(balsa("doctor --wait 1m").succeeded().out())
                .contains("note: group 7: the state machine has thrown at 1 ");
        assertThat(balsa("skip " + index + " --group 7").succeeded().out()).contains("index " + index + " has failed");
        assertThat(balsa("skip " + (index - 1) + " --force --group 7")
                        .exitedWith(1)
                        .err())
                .contains("NOT_AWAITED");
        balsa("skip 0 --group 7").exitedWith(2);
    }

    @Test
    @Tag("long")
    @DisplayName("a group that waits fails doctor, which prints the command that ends the wait")
    void waitingGroup() {
        nodes.config(config -> config.electionTimeout(Duration.ofMillis(100))); // a sole voter keeps its leadership
        build = Build.CORRECTED;
        RaftHost host = startHost();
        send(host.group(7), "odd");
        long index = host.group(7).status().lastIndex();
        host.create(8, List.of(Member.of(1, "local:1"))).join();
        build = Build.THROWS;
        balsa("group restart 7 --host 1").succeeded();
        await().until(() ->
                host.health().has(Kind.AWAITS_VERDICT) && host.health().ready());

        String advice = balsa("doctor --wait 1ms --plaintext")
                .exitedWith(38)
                .out()
                .lines()
                .findFirst()
                .orElseThrow();

        String command = "skip " + index + " --group 7 --plaintext --cluster " + cluster();
        assertThat(advice)
                .contains("may have acknowledged it", "previous build")
                .endsWith("run: balsa " + command);
        run(command).succeeded();
        assertThat(send(host.group(7), "plain")).isEqualTo(2);
        balsa("doctor --wait 1m").succeeded();
    }

    @Test
    @Tag("long")
    @DisplayName("doctor names the node that has applied the command, and skip must be forced")
    void stuckNodes() {
        for (int id = 1; id <= 3; id++) {
            RaftNode node =
                    nodes.start(nodes.builder(id, 3).stateMachine(new Count(id == 2 ? Build.CORRECTED : Build.THROWS)));
            endpoints.add(RaftEndpoint.builder(node).admin().start());
        }
        await().ignoreExceptions().untilAsserted(() -> {
            balsa("transfer 2");
            send(nodes.get(2), "odd");
        });
        long index = nodes.get(2).status().lastIndex();
        await().until(() ->
                nodes.get(1).health().has(Kind.STUCK) && nodes.get(3).health().has(Kind.STUCK));

        assertThat(balsa("doctor --wait 1ms").exitedWith(39).out())
                .startsWith("STUCK: the state machine threw java.lang.IllegalStateException at index " + index
                        + " on nodes [1, 3], but node 2 has applied it");
        String atFollower =
                "skip " + index + " --cluster " + endpoints.getFirst().uri();
        assertThat(run(atFollower).exitedWith(1).err()).contains("SUCCEEDED", "--force");
        run(atFollower + " --force").succeeded();

        balsa("doctor --wait 1m").succeeded();
        for (RaftNode node : nodes.all()) {
            assertThat(PROTOCOL.client(node).read("").join()).isZero();
        }
    }

    /** Starts a host whose group 7 has counted one command. */
    private RaftHost startHost() {
        RaftHost host = nodes.start(nodes.hostBuilder(1).stateMachines(_ -> new Count(build)));
        endpoints.add(RaftEndpoint.builder(host).admin().start());
        host.create(7, List.of(Member.of(1, "local:1"))).join();
        host.group(7).awaitApplied(2).join(); // the entries that follow a bootstrap
        send(host.group(7), "plain");
        return host;
    }

    private static long send(RaftNode node, String command) {
        return PROTOCOL.client(node).propose(command).join();
    }

    private String cluster() {
        return endpoints.stream().map(endpoint -> endpoint.uri().toString()).collect(Collectors.joining(","));
    }

    private Result balsa(String command) {
        return run(command + " --cluster " + cluster());
    }

    private static Result run(String line) {
        return InProcess.run(BalsaMain.commandLine(), List.of(line.split(" ", -1)));
    }

    /** Counts its commands. What an odd one does depends on the build. */
    private static final class Count extends TypedStateMachine<String, Long, String, Long> {
        private final State<Long> count = state(0L, Codec.int64());
        private final Build build;

        Count(Build build) {
            super(PROTOCOL);
            this.build = build;
        }

        @Override
        protected Long execute(String command) {
            long next = count.set(count.get() + 1);
            if (command.equals("odd") && build == Build.THROWS) {
                throw new IllegalStateException("a bug");
            }
            return next;
        }

        @Override
        protected Long read(String query) {
            return count.get();
        }
    }
}
