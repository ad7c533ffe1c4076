package io.balsa.raft.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.doctor.Doctor.Diagnosis;
import io.balsa.raft.cli.doctor.Doctor.Finding;
import io.balsa.raft.cli.host.GroupView;
import io.balsa.raft.cli.host.Replica;
import io.balsa.raft.remote.admin.json.StrictJson;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The initial voters are 1 to 3. Servers with data also know the learners 4 and 5. */
@DisplayName("BootstrapFindingsTest: The diagnosis of empty voters")
class BootstrapFindingsTest {

    private static final String ADVICE = "run 'bootstrap'";

    @Test
    @DisplayName("advises a bootstrap if all servers answer and wait")
    void allWait() {
        Diagnosis diagnosis = doctor(0, waiting(1), waiting(2), waiting(3)).diagnose();

        assertThat(diagnosis.finding()).isEqualTo(Finding.AWAITS_BOOTSTRAP);
        assertThat(diagnosis.sentence()).contains(ADVICE);
    }

    @Test
    @DisplayName(
            "neither advises a bootstrap nor repeats a server's advice if any server may have data, or remembers it")
    void neverOverData() {
        List<Doctor> doctors = List.of(
                doctor(1, waiting(1), waiting(2), waiting(3)),
                doctor(0, waiting(1), waiting(2)),
                doctor(0, waiting(1), waiting(2), empty(3, "CANNOT_VOTE", "it has heard of history a")),
                doctor(0, waiting(1), waiting(2), holder(3, 1)),
                doctor(0, waiting(1), waiting(2), waiting(3), holder(4, 1)),
                doctor(0, waiting(1), waiting(2), waiting(3), holder(4, 9)));

        assertThat(doctors).allSatisfy(doctor -> {
            assertThat(doctor.diagnose().finding().exitCode()).isNotZero();
            assertThat(doctor.diagnose().sentence() + doctor.problems()).doesNotContain(ADVICE);
        });
    }

    @Test
    @DisplayName("chooses the learner with the most entries")
    void bestSurvivor() {
        Diagnosis diagnosis = doctor(0, waiting(1), waiting(2), waiting(3), holder(4, 8), holder(5, 9))
                .diagnose();

        assertThat(diagnosis.finding()).isEqualTo(Finding.NO_QUORUM);
        assertThat(diagnosis.sentence())
                .contains("--id 5 --address e --yes", "a higher term on one of [4]", "empty the directories of [4]");
    }

    @Test
    @DisplayName("warns that a learner which did not answer may have more")
    void absentLearner() {
        Diagnosis diagnosis =
                doctor(1, waiting(1), waiting(2), waiting(3), holder(4, 8)).diagnose();

        assertThat(diagnosis.sentence()).contains("Nodes [5] did not answer and may have more", "--id 4");
    }

    @Test
    @DisplayName("forces nothing while a voter that may have the data is down")
    void absentVoter() {
        Diagnosis diagnosis = doctor(1, waiting(1), waiting(2), holder(4, 8)).diagnose();

        assertThat(diagnosis.sentence()).doesNotContain("force-membership", ADVICE);
    }

    @Test
    @DisplayName("names the stopped voter if the others include one that cannot vote")
    void stoppedVoterBesideAWipedOne() {
        ObjectNode wiped = empty(2, "CANNOT_VOTE", "it has heard of history a");
        List<Doctor> doctors = List.of(doctor(1, wiped, holder(3, 5)), doctor(1, wiped, waiting(3)));

        assertThat(doctors).extracting(Doctor::diagnose).allSatisfy(diagnosis -> {
            assertThat(diagnosis.finding()).isEqualTo(Finding.NO_QUORUM);
            assertThat(diagnosis.sentence()).contains("[2] cannot vote; start [1]");
        });
    }

    @Test
    @DisplayName("does not report a loss while voters with entries wait for the others")
    void unconfirmedVoters() {
        Diagnosis diagnosis = doctor(1, unconfirmed(1), unconfirmed(2)).diagnose();

        assertThat(diagnosis.finding()).isEqualTo(Finding.NO_QUORUM);
        assertThat(diagnosis.sentence())
                .contains("start [3], or wait if they are starting")
                .doesNotContain("lost");
    }

    @Test
    @DisplayName("says how to complete a bootstrap that a voter has missed")
    void incomplete() {
        ObjectNode leader = holder(1, 9).put("role", "leader").put("leaderId", 1);
        leader.withArray("/problems")
                .removeAll()
                .addObject()
                .put("kind", "BOOTSTRAP_INCOMPLETE")
                .put("sentence", "n3 has not run");

        Diagnosis diagnosis = doctor(0, leader).diagnose();

        assertThat(diagnosis.finding()).isEqualTo(Finding.UNHEALTHY);
        assertThat(diagnosis.sentence()).contains("n3 has not run", "'remove' a voter");
    }

    @Test
    @DisplayName("names a refused release instead of the lag that follows from it")
    void refusedRelease() {
        ObjectNode leader = holder(1, 50_000).put("role", "leader").put("leaderId", 1);
        leader.withArray("/problems")
                .removeAll()
                .addObject()
                .put("kind", "LEVEL_NOT_SUPPORTED")
                .put("sentence", "node 2 runs a release before 8");

        Diagnosis diagnosis = doctor(0, leader, holder(2, 9).put("leaderId", 1)).diagnose();

        assertThat(diagnosis.finding()).isEqualTo(Finding.UNHEALTHY);
        assertThat(diagnosis.sentence()).contains("node 2 runs a release before 8");
    }

    @Test
    @DisplayName("reports a lost quorum only if the voters are still empty after it saw a commit")
    void commitDuringTheSurvey() throws InterruptedException {
        List<JsonNode> early = List.of(waiting(1), waiting(2), holder(3, 9));
        List<JsonNode> late = List.of(holder(1, 9), waiting(2), holder(3, 9));

        assertThat(lossIn(early, late)).isEmpty();
        assertThat(lossIn(early, early)).isPresent();
    }

    private static Optional<Diagnosis> lossIn(List<JsonNode> first, List<JsonNode> second) throws InterruptedException {
        Set<Long> running = Set.of(1L, 2L, 3L);
        Iterator<List<JsonNode>> surveys = List.of(first, second).iterator();
        Census census = Census.take(
                running,
                () -> surveys.next().stream()
                        .map(report -> Replica.ofNode(0, report))
                        .toList());
        return new GroupFindings(census, running, /* hosted= */ false).lostQuorum();
    }

    private static Doctor doctor(int silent, JsonNode... reports) {
        List<Replica> replicas =
                Stream.of(reports).map(report -> Replica.ofNode(0, report)).toList();
        Census census = new Census(GroupView.of(replicas).values(), Map.of());
        return new Doctor(Stream.of(reports).map(ServerReport::of).toList(), silent, census, Optional.empty());
    }

    private static ObjectNode waiting(long id) {
        return empty(id, "AWAITS_BOOTSTRAP", ADVICE);
    }

    private static ObjectNode empty(long id, String kind, String sentence) {
        ObjectNode report =
                StrictJson.readObject("""
                {"role": "follower", "ready": false, "term": 0,
                 "commitIndex": 0, "appliedIndex": 0, "lastIndex": 0, "membershipIndex": 0,
                 "members": [{"id": 1, "voter": true, "address": "a"}, {"id": 2, "voter": true, "address": "b"},
                             {"id": 3, "voter": true, "address": "c"}]}""".getBytes(StandardCharsets.UTF_8)).asObject();
        report.withArray("/problems").addObject().put("kind", kind).put("sentence", sentence);
        return report.put("id", id);
    }

    private static ObjectNode unconfirmed(long id) {
        return empty(id, "CANNOT_VOTE", "its log does not name its store")
                .put("historyId", "a")
                .put("term", 1)
                .put("lastIndex", 7);
    }

    private static ObjectNode holder(long id, long lastIndex) {
        ObjectNode report = empty(id, "NO_LEADER", "no leader");
        report.withArray("/members").addObject().put("id", 4).put("address", "d");
        report.withArray("/members").addObject().put("id", 5).put("address", "e");
        return report.put("historyId", "a")
                .put("term", 2)
                .put("lastIndex", lastIndex)
                .put("membershipIndex", 1);
    }
}
