package io.balsa.raft.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.RaftEndpoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the operator's commands against hosts whose application has a bug. */
@Tag("long")
@Timeout(180)
class DeploymentCommandsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String SKIP_PROPERTY = "balsa.skipCommand";

    private final Nodes nodes = new Nodes("shop");
    private final List<RaftHost> hosts = new ArrayList<>();
    private final List<RaftEndpoint> endpoints = new ArrayList<>();
    private final AtomicInteger trials = new AtomicInteger();

    @AfterEach
    void stop() {
        System.clearProperty(SKIP_PROPERTY);
        endpoints.forEach(RaftEndpoint::close);
        nodes.close();
    }

    @Test
    void oneStartWithOneSettingSkipsThePoisonCommandsOfTwoGroups() {
        start("3.1");
        for (int group : List.of(7, 8)) {
            assertThat(leader(group).propose("poison".getBytes(UTF_8))).failsWithin(PATIENCE);
        }

        String advice = awaitDoctor(19, "2 groups are affected");
        System.setProperty(SKIP_PROPERTY, advice.replaceFirst("(?s).*?BALSA_SKIP_COMMAND=(\\S+).*", "$1"));
        balsa("group restart 7-8 --host 1").succeeded();

        assertThat(advice).startsWith("APPLY_FAILED: group 7").contains("a bug");
        for (int group : List.of(7, 8)) {
            await().untilAsserted(() -> assertThat(
                            balsa("doctor").exitedWith(33).out())
                    .containsPattern("group " + group + ": the skip setting's entry for index \\d+ can go"));
        }
        balsa("doctor --wait 1m").succeeded();

        System.clearProperty(SKIP_PROPERTY);
        balsa("group restart 7-8 --host 1").succeeded();
        awaitDoctor(0, "HEALTHY");
    }

    @Test
    void aRefusedMigrationIsShownAndTriedOnce() {
        start("3.1");

        Result one = balsa("features activate --group 8 --application 2");
        Result all = balsa("upgrade --all-groups --application 2");

        assertThat(one.exitedWith(1).err()).contains("no such column");
        assertThat(all.exitedWith(1).err()).contains("group 7", "no such column");
        assertThat(trials).hasValue(2);
    }

    @Test
    void aDifferenceIsReportedUntilItIsAccepted() {
        start("3.1", "3.2");
        assertThat(awaitDoctor(32, "3.2")).contains("3.1");
        balsa("doctor --wait 1m").succeeded();

        await().ignoreExceptions()
                .until(() -> leader(8).propose(new byte[1]).join().index() > 0);

        assertThat(awaitDoctor(31, "accept-divergence")).contains("group 8", "index");
        await().untilAsserted(() -> {
            balsa("accept-divergence --group 8").succeeded();
            balsa("doctor").exitedWith(32);
        });
    }

    /** Starts a host for each engine version, with the groups 7 and 8. */
    private void start(String... engines) {
        Membership members = Membership.ofVoters(IntStream.rangeClosed(1, engines.length)
                .mapToObj(id -> Member.of(id, CounterCluster.peer(id)))
                .toList());
        for (String engine : engines) {
            RaftHost host = nodes.start(nodes.hostBuilder(hosts.size() + 1L)
                    .groups((group, replica) ->
                            replica.stateMachine(new Faulty(engine, trials)).applicationLevels(1, 2)));
            hosts.add(host);
            endpoints.add(RaftEndpoint.builder(host).admin().start());
            for (int group : List.of(7, 8)) {
                host.create(group, members, new Levels(Levels.LATEST_LIBRARY, 1))
                        .join();
            }
        }
        balsa("doctor --wait 1m").succeeded();
    }

    private RaftNode leader(int group) {
        return Nodes.leaderAmong(hosts.stream().map(host -> host.group(group)).toList());
    }

    private String awaitDoctor(int exitCode, String text) {
        return await().until(
                        () -> balsa("doctor"),
                        result -> result.exitCode() == exitCode && result.out().contains(text))
                .out();
    }

    private Result balsa(String command) {
        String cluster =
                endpoints.stream().map(endpoint -> endpoint.uri().toString()).collect(Collectors.joining(","));
        return InProcess.run(BalsaMain.commandLine(), List.of((command + " --cluster " + cluster).split(" ", -1)));
    }

    /** Stores nothing. Its results depend on its engine, one command stops the node, and its migration fails. */
    private record Faulty(String engine, AtomicInteger trials) implements DurableStateMachine {

        @Override
        public byte[] apply(Command command) {
            if (new String(command.data(), UTF_8).equals("poison")) {
                throw new LinkageError("a bug");
            }
            return engine.getBytes(UTF_8);
        }

        @Override
        public Optional<Runnable> levelTrial(int from, int to) {
            return Optional.of(() -> {
                trials.incrementAndGet();
                throw new IllegalStateException("no such column");
            });
        }

        @Override
        public String engineVersion() {
            return engine;
        }

        @Override
        public void open(RecordSink stored) {}

        @Override
        public void commit(RecordChanges changes) {}

        @Override
        public void clear() {}

        @Override
        public void close() {}
    }
}
