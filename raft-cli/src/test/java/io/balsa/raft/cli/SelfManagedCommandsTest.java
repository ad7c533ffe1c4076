package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.remote.admin.AdminClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("SelfManagedCommandsTest: balsa.jar with self-managed membership")
@Timeout(180)
@Tag("long")
class SelfManagedCommandsTest {

    private static final MembershipPolicy POLICY = MembershipPolicy.voters(3);

    @TempDir
    private Path directory;

    @AutoClose
    private CounterCluster cluster;

    private Path token;

    @BeforeEach
    void create() throws IOException {
        cluster = new CounterCluster("counter", directory);
        token = Files.writeString(directory.resolve("token"), CounterCluster.token("admin"));
    }

    @Test
    @DisplayName(
            "pauses and resumes the policy through a follower, and takes neither a pause nor a dead spare for a fault")
    void pauses() throws IOException {
        startThree();
        long follower = follower();

        assertThat(admin(follower, "policy", "pause").out()).contains("is paused");
        assertThat(admin(follower, "policy", "pause", "--json").out()).contains("\"paused\":true");
        awaitDoctor(follower, 0, "HEALTHY", "note: the membership policy is paused");
        assertThat(admin(follower, "status").out()).contains("membership policy: paused; keeps 3 voters", "5m", "24h");
        cluster.start(4, POLICY);
        awaitDoctor(4, 22, "it asks to join by itself, but is admitted only after 'policy resume'");

        assertThat(admin(follower, "policy", "resume").exitCode()).isZero();
        awaitDoctor(follower, 0, "all 4 servers are healthy");
        assertThat(admin(follower, "doctor", "--may-stop", follower).out()).contains("SAFE_TO_STOP", "'policy pause'");
        cluster.stop(4);
        awaitDoctor(follower, 0, "all 3 voters are healthy", "note: pending: ");
    }

    @Test
    @Tag("soak")
    @DisplayName("leaves a dead voter to the policy, and shows the pending decision")
    void deadVoter() throws IOException {
        startThree();
        long dead = follower();
        long leader = cluster.leader().identity().node().value();

        cluster.stop(dead);

        awaitDoctor(leader, 19, "the membership policy replaces them after 5m", "note: pending: ");
        assertThat(admin(leader, "status").out()).contains("membership policy: active", "  pending: ");
    }

    @Test
    @DisplayName("names the member that two wiped nodes wait for, and then a recovery that works")
    void twoDisksWiped() throws IOException {
        startThree();
        cluster.increment();
        long committed = cluster.leader().status().commitIndex();
        await().until(() -> cluster.node(3).status().appliedIndex() >= committed);
        cluster.stopAll();
        for (long id = 1; id <= 2; id++) {
            Files.move(cluster.data(id), directory.resolve("lost-" + id));
            cluster.start(id, POLICY);
        }

        awaitDoctor(1, 26, "AWAITS_MEMBERS", "start [3]");
        cluster.start(3, POLICY);
        awaitDoctor(
                1,
                12,
                "[1, 2] of the voters",
                "'force-membership --data DIR --id 3 --address " + CounterCluster.peer(3) + " --yes'");
        await().until(() -> cluster.node(1).health().has(RaftHealth.Kind.CANNOT_VOTE));

        cluster.stop(3);
        Result forced = run(
                "force-membership", "--data", cluster.data(3), "--id", 3, "--address", CounterCluster.peer(3), "--yes");
        cluster.start(3, POLICY);

        assertThat(forced.exitCode()).isZero();
        awaitDoctor(3, 0, "all 3 servers are healthy");
        assertThat(cluster.node(3).status().membership().voters()).hasSize(3);
        assertThat(cluster.increment()).isEqualTo(2);
    }

    @Test
    @DisplayName("warns of what the policy will undo or leave, and refuses a replacement that it has overtaken")
    void warnings() throws IOException {
        startThree();
        long old = follower();
        long leader = cluster.leader().identity().node().value();
        cluster.start(4, POLICY);
        cluster.start(5, POLICY);
        awaitDoctor(leader, 0, "all 5 servers are healthy");

        assertThat(admin(leader, "demote", old).err()).contains("has 2 voters", "will promote node " + old + " again");
        awaitDoctor(leader, 0, "all 5 servers are healthy");
        long promoted = cluster.leader().status().membership().isVoter(NodeId.of(4)) ? 4 : 5;
        long spare = 9 - promoted;

        Result overtaken = admin(leader, "replace", old, spare, CounterCluster.peer(spare));
        assertThat(overtaken.err()).contains("NOT_A_VOTER", "would leave 4 voters");
        assertThat(overtaken.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(admin(leader, "replace", old, promoted, CounterCluster.peer(promoted))
                        .err())
                .contains("ALREADY_A_MEMBER", "may have replaced it");
        assertThat(admin(leader, "remove", old).err()).contains("again if it is restarted", "has not caught up");
        assertThat(admin(leader, "replace", old, spare, CounterCluster.peer(spare))
                        .err())
                .contains("would leave 4 voters");
        assertThat(cluster.leader().status().membership().voters()).hasSize(3);

        cluster.stop(old);
        assertThat(admin(leader, "promote", spare).err()).contains("has 4 voters", "never lowers");
        assertThat(admin(leader, "add", spare, CounterCluster.peer(spare)).err())
                .contains("has 4 voters");
        awaitDoctor(leader, 0, "note: pending: the cluster has 4 voters");
    }

    @Test
    @DisplayName("does not present a removed replica's state as the group's")
    void removedReplica() throws IOException {
        startThree();
        long removed = follower();
        long leader = cluster.leader().identity().node().value();
        removeForGood(leader, removed);
        assertThat(admin(leader, "upgrade", "--application", 2).exitCode()).isZero();
        AdminClient client = AdminClient.builder()
                .servers(List.of(URI.create(cluster.url(removed))))
                .group(CounterCluster.GROUP)
                .token(CounterCluster.token("admin"))
                .build();

        await().until(() -> client.features().at("/active/application").asInt() == 2);
        assertThat(admin(removed, "features").out()).contains("application level 2");
        assertThat(admin(removed, "members").out()).contains("reported by node " + leader);
        assertThat(admin(removed, "status").out()).contains("node " + removed + " is not a member");
        assertThat(admin(removed, "snapshot", "--local", "--export", directory.resolve("stale"))
                        .err())
                .contains("is not a member");

        cluster.stop(leader);
        cluster.stop(6 - leader - removed);
        assertThat(admin(removed, "members").err()).contains("is not a member, so its state may be outdated");
        assertThat(admin(removed, "features", "--timeout", "1s").exitCode()).isNotZero();
    }

    @Test
    @DisplayName("says so if the cluster is not self-managed, or the action is mistyped")
    void notSelfManaged() throws IOException {
        cluster.start(1, 1);

        Result paused = admin(1, "policy", "pause");

        assertThat(paused.err()).contains("NOT_SELF_MANAGED", "node 1 has no membership policy");
        assertThat(paused.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(admin(1, "policy", "stop").exitCode()).isEqualTo(2);
        assertThat(admin(1, "status").out()).doesNotContain("policy");
    }

    private void startThree() throws IOException {
        for (long id = 1; id <= 3; id++) {
            cluster.start(id, POLICY);
        }
        awaitDoctor(1, 0, "all 3 servers are healthy");
    }

    /** A node that is removed before a leader has confirmed its membership still asks to join, and is added again. */
    private void removeForGood(long leader, long id) {
        assertThat(admin(leader, "remove", id).exitCode()).isZero();
        await().pollInterval(Duration.ofSeconds(1)).until(() -> {
            boolean staysOut = cluster.node(id).health().problems().stream()
                    .anyMatch(problem -> problem.kind() == RaftHealth.Kind.NO_MEMBER
                            && problem.sentence().contains("only if it is restarted"));
            if (!staysOut) {
                admin(leader, "remove", id);
            }
            return staysOut;
        });
    }

    private long follower() {
        return cluster.leader().identity().node().value() % 3 + 1;
    }

    private void awaitDoctor(long server, int exitCode, String... phrases) {
        await().untilAsserted(() -> {
            Result doctor = admin(server, "doctor");
            assertThat(doctor.out()).contains(phrases).doesNotContain("'add'");
            assertThat(doctor.exitCode()).as(doctor.out()).isEqualTo(exitCode);
        });
    }

    private Result admin(long server, Object... command) {
        List<Object> line = new ArrayList<>(List.of(command));
        line.addAll(List.of("--cluster", cluster.url(server), "--group", CounterCluster.GROUP, "--token-file", token));
        return run(line.toArray());
    }

    private static Result run(Object... line) {
        return InProcess.run(BalsaMain.commandLine(), List.of(line));
    }
}
