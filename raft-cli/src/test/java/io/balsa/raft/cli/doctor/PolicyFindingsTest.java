package io.balsa.raft.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.doctor.Doctor.Diagnosis;
import io.balsa.raft.cli.doctor.Doctor.Finding;
import io.balsa.raft.cli.host.GroupView;
import io.balsa.raft.cli.host.Replica;
import io.balsa.raft.remote.admin.json.StrictJson;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The cluster has the voters 1 to 3, and the learner 4. */
@DisplayName("PolicyFindingsTest: The diagnosis of a self-managed cluster")
class PolicyFindingsTest {

    @Test
    @DisplayName(
            "excuses the silence and lag of a learner, but not those of a voter, nor the lag of a learner that responds")
    void silence() {
        ObjectNode deadSpare = with(with(led(1), "PEER_SILENT", "n4 has been silent"), "PEER_LAGS", "n4 lags");
        ObjectNode slowSpare = with(led(1), "PEER_LAGS", "n4 lags");
        ObjectNode silentVoter = with(deadSpare.deepCopy(), "PEER_SILENT", "node 3 has been silent");

        assertThat(diagnose(1, deadSpare, led(2), led(3)).finding()).isEqualTo(Finding.HEALTHY);
        assertThat(diagnose(0, slowSpare, led(2), led(3), led(4)).finding()).isEqualTo(Finding.UNHEALTHY);
        assertThat(diagnose(1, silentVoter, led(2), led(3)))
                .isEqualTo(new Diagnosis(Finding.UNHEALTHY, "node 1: PEER_SILENT: node 3 has been silent"));
    }

    @Test
    @DisplayName("does not excuse a silent learner if the leader has no policy")
    void leaderWithoutPolicy() {
        ObjectNode leader = with(led(1), "PEER_SILENT", "node 4 has been silent");
        leader.remove("policy");

        assertThat(diagnose(1, leader, led(2), led(3)).finding()).isEqualTo(Finding.UNHEALTHY);
    }

    @Test
    @DisplayName("fails if there are fewer voters than the leader wants")
    void tooFewVoters() {
        ObjectNode leader = led(1);
        leader.withObject("/policy").put("voters", 5).put("paused", true);

        Diagnosis diagnosis = diagnose(0, leader, led(2), led(3), led(4));

        assertThat(diagnosis.finding()).isEqualTo(Finding.TOO_FEW_VOTERS);
        assertThat(diagnosis.sentence()).contains("3 of the 5 voters", "'policy resume'");
    }

    @Test
    @DisplayName("fails if the policy cannot act for lack of a history id")
    void noHistory() {
        Diagnosis diagnosis = diagnose(0, led(1).putNull("historyId"), led(2), led(3), led(4));

        assertThat(diagnosis.finding()).isEqualTo(Finding.UNHEALTHY);
        assertThat(diagnosis.sentence()).contains("'upgrade'");
    }

    @Test
    @DisplayName(
            "names the recovery although the survivor was not asked, and chooses no server while several may have data")
    void unaskedSurvivor() {
        Diagnosis diagnosis = diagnose(0, wiped(1), wiped(2));

        assertThat(diagnosis.finding()).isEqualTo(Finding.NO_QUORUM);
        assertThat(diagnosis.sentence())
                .contains("stop nodes [3, 4]", "'log info'", "--id ID", "not an initial member");
    }

    @Test
    @DisplayName("asks for the later members if all the servers that it knows have lost their data")
    void unknownSurvivor() {
        List<ObjectNode> initial = List.of(wiped(1), wiped(2), wiped(3));
        initial.forEach(report -> report.withArray("/members").remove(3));

        Diagnosis diagnosis = diagnose(0, initial.toArray(JsonNode[]::new));

        assertThat(diagnosis.finding()).isEqualTo(Finding.NO_QUORUM);
        assertThat(diagnosis.sentence()).contains("add them to --cluster").doesNotContain("force-membership");
    }

    @Test
    @DisplayName("asks for the stopped voter, not for a forced membership, if only one disk is lost")
    void oneWipedAndOneDown() {
        Diagnosis diagnosis = diagnose(1, wiped(1), leaderless(2));

        assertThat(diagnosis.finding()).isEqualTo(Finding.NO_QUORUM);
        assertThat(diagnosis.sentence()).contains("start [3]").doesNotContain("force-membership");
    }

    @Test
    @DisplayName("notes a server whose policy differs from the leader's")
    void differingPolicy() {
        ObjectNode other = led(2);
        other.withObject("/policy").put("voters", 5);
        List<JsonNode> reports = List.of(led(1), other, led(3), led(4));
        Census census = new Census(
                GroupView.of(reports.stream()
                                .map(report -> Replica.ofNode(0, report))
                                .toList())
                        .values(),
                Map.of());

        assertThat(PolicyFindings.of(reports, census).orElseThrow().notes())
                .singleElement()
                .asString()
                .startsWith("node 2 has another membership policy");
    }

    private static Diagnosis diagnose(int silent, JsonNode... reports) {
        List<Replica> replicas =
                Stream.of(reports).map(report -> Replica.ofNode(0, report)).toList();
        Census census = new Census(GroupView.of(replicas).values(), Map.of());
        return new Doctor(
                        Stream.of(reports).map(ServerReport::of).toList(),
                        silent,
                        census,
                        PolicyFindings.of(List.of(reports), census))
                .diagnose();
    }

    /** The report of a healthy server while server 1 leads. */
    private static ObjectNode led(long id) {
        ObjectNode report =
                StrictJson.readObject("""
                {"historyId": "a", "ready": true, "term": 2, "leaderId": 1, "problems": [],
                 "commitIndex": 9, "appliedIndex": 9, "lastIndex": 9, "membershipIndex": 5,
                 "members": [{"id": 1, "voter": true, "address": "a"}, {"id": 2, "voter": true, "address": "b"},
                             {"id": 3, "voter": true, "address": "c"}, {"id": 4, "voter": false, "address": "d"}],
                 "policy": {"voters": 3, "replaceAfterMillis": 300000}}""".getBytes(StandardCharsets.UTF_8)).asObject();
        return report.put("id", id).put("role", id == 1 ? "leader" : "follower");
    }

    private static ObjectNode leaderless(long id) {
        return with(led(id).put("role", "follower").put("ready", false).putNull("leaderId"), "NO_LEADER", "no leader");
    }

    private static ObjectNode wiped(long id) {
        ObjectNode report = leaderless(id).putNull("historyId");
        List.of("commitIndex", "appliedIndex", "lastIndex", "membershipIndex").forEach(index -> report.put(index, 0));
        return with(report, "CANNOT_VOTE", "this server is empty");
    }

    private static ObjectNode with(ObjectNode report, String kind, String sentence) {
        report.withArray("/problems").addObject().put("kind", kind).put("sentence", sentence);
        return report;
    }
}
