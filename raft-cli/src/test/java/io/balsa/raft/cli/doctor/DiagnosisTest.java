package io.balsa.raft.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.cli.doctor.Doctor.Diagnosis;
import io.balsa.raft.cli.doctor.Doctor.Finding;
import io.balsa.raft.cli.host.GroupView;
import io.balsa.raft.cli.host.Replica;
import io.balsa.raft.remote.admin.json.StrictJson;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/** Separates causes from their effects in a cluster with several problems. {@link DoctorTest} has real clusters. */
@DisplayName("DiagnosisTest: The diagnosis of the nodes' health reports")
class DiagnosisTest {

    private static final Census NO_REPLICAS = new Census(List.of(), Map.of());

    private static final Set<Long> VOTERS = Set.of(1L, 2L, 3L);

    private static ServerReport report(long id, long leader, Map<String, String> problems) {
        OptionalLong known = leader == 0 ? OptionalLong.empty() : OptionalLong.of(leader);
        return new ServerReport(
                id, "balsa", id == leader, known, VOTERS, problems, Map.of(), Map.of(), Optional.empty());
    }

    private static ServerReport report(long id, long leader) {
        return report(id, leader, Map.of());
    }

    @Test
    @DisplayName("reports a lost quorum in preference to the survivor's full disk")
    void noQuorum() {
        Diagnosis diagnosis = new Doctor(
                        List.of(report(3, 0, Map.of("DISK_FULL", "the disk is full"))),
                        2,
                        NO_REPLICAS,
                        Optional.empty())
                .diagnose();

        assertThat(diagnosis.finding()).isEqualTo(Finding.NO_QUORUM);
    }

    @Test
    @DisplayName("does not say that a cluster works while it looks for a new leader")
    void election() {
        assertThat(new Doctor(List.of(report(2, 0), report(3, 0)), 1, NO_REPLICAS, Optional.empty())
                        .diagnose()
                        .finding())
                .isEqualTo(Finding.ELECTION);
        assertThat(new Doctor(List.of(report(2, 1), report(3, 1)), 1, NO_REPLICAS, Optional.empty())
                        .diagnose()
                        .finding())
                .as("they have not noticed yet that 1 is gone")
                .isEqualTo(Finding.ELECTION);
        assertThat(new Doctor(List.of(report(2, 2), report(3, 2)), 1, NO_REPLICAS, Optional.empty())
                        .diagnose()
                        .finding())
                .isEqualTo(Finding.SERVER_DOWN);
    }

    @Test
    @DisplayName("does not call a cluster healthy unless every voter answered")
    void unasked() {
        Diagnosis diagnosis = new Doctor(List.of(report(2, 1)), 0, NO_REPLICAS, Optional.empty()).diagnose();

        assertThat(diagnosis.finding()).isEqualTo(Finding.INCOMPLETE);
        assertThat(diagnosis.sentence()).contains("not all of the voters [1, 2, 3] were asked");
    }

    @Test
    @DisplayName("names the server whose state machine has diverged")
    void diverged() {
        Map<String, String> problem = Map.of("DIVERGED", "the state machine of n3 is not like the others");
        Diagnosis diagnosis = new Doctor(
                        List.of(report(1, 1, problem), report(2, 1), report(3, 1)), 0, NO_REPLICAS, Optional.empty())
                .diagnose();

        assertThat(diagnosis.finding()).isEqualTo(Finding.DIVERGED);
        assertThat(diagnosis.sentence()).contains("n3");
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource
    @DisplayName("shows every kind of problem, and never exits with 0 for one")
    void everyKind(RaftHealth.Kind kind) {
        Doctor doctor = new Doctor(
                List.of(report(1, 1), report(2, 1, Map.of(kind.name(), "cause")), report(3, 1)),
                0,
                NO_REPLICAS,
                Optional.empty());

        assertThat(doctor.diagnose().finding().exitCode()).isNotZero();
        assertThat(doctor.diagnose().sentence()).contains("node 2", "cause");
        assertThat(doctor.problems()).containsExactly("node 2: " + kind + ": cause");
    }

    @Test
    @DisplayName("does not blame commands for a limit on watches")
    void watchLimit() {
        ServerReport full = report(1, 1, Map.of("OVERLOADED", "watches exceed the node's limits"));

        Doctor doctor = new Doctor(List.of(full, report(2, 1), report(3, 1)), 0, NO_REPLICAS, Optional.empty());

        assertThat(doctor.diagnose().sentence()).contains("watches exceed").doesNotContain("commands");
    }

    @Test
    @DisplayName("reports overload only if nothing else is wrong")
    void overload() {
        ServerReport busy = report(1, 1, Map.of("OVERLOADED", "commands wait"));
        ServerReport unready = ServerReport.of(json("""
                {"id": 3, "cluster": "balsa", "ready": false, "problems": [{"kind": "OVERLOADED", "sentence": "a"}]}"""));

        assertThat(findingOf(busy, report(2, 1), report(3, 1))).isEqualTo(Finding.OVERLOADED);
        assertThat(findingOf(busy, report(2, 1))).isEqualTo(Finding.INCOMPLETE);
        assertThat(findingOf(busy, report(2, 1), report(3, 1, Map.of("NEW", "a"))))
                .isEqualTo(Finding.UNHEALTHY);
        assertThat(findingOf(busy, report(2, 1), unready)).isEqualTo(Finding.UNHEALTHY);
    }

    @Test
    @DisplayName("notes lag and queueing in seconds, if the server reports them")
    void delays() {
        assertThat(ServerReport.delaysIn(json("{\"id\": 2, \"applyLagSeconds\": 0.24, \"queueDelaySeconds\": 12}")))
                .contains("node 2 has an apply lag of 0.2 s and a queue delay of 12.0 s");
        assertThat(ServerReport.delaysIn(json("{\"id\": 2}"))).isEmpty();
    }

    private static Finding findingOf(ServerReport... reports) {
        return new Doctor(List.of(reports), 0, NO_REPLICAS, Optional.empty())
                .diagnose()
                .finding();
    }

    private static JsonNode json(String text) {
        return StrictJson.readObject(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    @DisplayName("keeps repeated problems and those of an unknown kind")
    void unknownKind() {
        ServerReport report = ServerReport.of(StrictJson.readObject("""
                {"id": 1, "leaderId": 1, "members": [{"id": 1, "voter": true}],
                 "problems": [{"kind": "NEW", "sentence": "a"}, {"kind": "NEW", "sentence": "b"}]}""".getBytes(StandardCharsets.UTF_8)));

        assertThat(new Doctor(List.of(report), 0, NO_REPLICAS, Optional.empty()).diagnose())
                .isEqualTo(new Diagnosis(Finding.UNHEALTHY, "node 1: NEW: a; b"));
    }

    @Test
    void blamesTheServerWhoseSecretDiffers() {
        Diagnosis diagnosis = new Doctor(
                        List.of(distrusting(1, 3), distrusting(2, 3), distrusting(3, 1, 2)),
                        0,
                        NO_REPLICAS,
                        Optional.empty())
                .diagnose();

        assertThat(diagnosis.sentence())
                .startsWith("node 3 ")
                .contains("the same secret")
                .doesNotContain("remove");
    }

    private static ServerReport distrusting(long id, long... peers) {
        Map<Long, ServerReport.BrokenLink> broken = new TreeMap<>();
        for (long peer : peers) {
            broken.put(
                    peer,
                    new ServerReport.BrokenLink(
                            "the peer is not trusted: the shared secret does not match", "a:1", true, false));
        }
        return new ServerReport(
                id, "balsa", false, OptionalLong.empty(), VOTERS, Map.of(), broken, Map.of(), Optional.empty());
    }

    @Test
    void explainsAFollowerUnderRepair() {
        assertThat(diagnoseFollower("CANNOT_VOTE", "BEHIND").sentence())
                .contains("node 2", "rolled back", "is repairing it");
    }

    @Test
    void offersAChoiceInsteadOfARestartAfterAContradiction() {
        Diagnosis diagnosis = diagnoseFollower("STOPPED", "CONTRADICTED");

        assertThat(diagnosis.finding()).isEqualTo(Finding.CONTRADICTED);
        assertThat(diagnosis.sentence())
                .containsSubsequence(
                        "back up both sides",
                        "no quorum by itself",
                        "force-membership --data DIR --id 2 --address b:1 --yes");
    }

    private static Diagnosis diagnoseFollower(String kind, String otherKind) {
        JsonNode health = json("""
                {"id": 2, "cluster": "balsa", "leaderId": 1, "members": [{"id": 2, "address": "b:1", "voter": true}],
                 "problems": [{"kind": "%s", "sentence": "a"}, {"kind": "%s", "sentence": "b"}]}""".formatted(kind, otherKind));
        Census census =
                new Census(GroupView.of(List.of(Replica.ofNode(0, health))).values(), Map.of());
        return new Doctor(List.of(report(1, 1), ServerReport.of(health)), 0, census, Optional.empty()).diagnose();
    }
}
