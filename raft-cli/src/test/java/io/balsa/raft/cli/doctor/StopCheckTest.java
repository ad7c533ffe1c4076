package io.balsa.raft.cli.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.doctor.Doctor.Diagnosis;
import io.balsa.raft.cli.doctor.Doctor.Finding;
import io.balsa.raft.cli.host.GroupView;
import io.balsa.raft.cli.host.Replica;
import io.balsa.raft.remote.admin.json.StrictJson;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@DisplayName("StopCheckTest: doctor --may-stop on the health reports of three nodes")
class StopCheckTest {

    private final Map<Long, ObjectNode> reports = new TreeMap<>(Map.of(1L, report(1), 2L, report(2), 3L, report(3)));

    private static ObjectNode report(long id) {
        return json("""
                {'id': %d, 'live': true, 'ready': true, 'role': '%s', 'term': 4, 'leaderId': 1, 'membershipIndex': 2,
                 'commitIndex': 50, 'appliedIndex': 50, 'lastIndex': 50, 'problems': [], 'links': [],
                 'members': [{'id': 1, 'address': 'a', 'voter': true}, {'id': 2, 'address': 'b', 'voter': true},
                             {'id': 3, 'address': 'c', 'voter': true}]}""".formatted(id, id == 1 ? "leader" : "follower"));
    }

    private static ObjectNode json(String text) {
        return StrictJson.readObject(text.replace('\'', '"').getBytes(UTF_8)).asObject();
    }

    private Diagnosis mayStop(long id) {
        List<Replica> replicas = reports.values().stream()
                .map(report -> Replica.ofNode(0, report))
                .toList();
        List<ServerReport> servers =
                reports.values().stream().map(ServerReport::of).toList();
        return new StopCheck(
                        Set.of(id), servers, new Census(GroupView.of(replicas).values(), Map.of(0, 50L)))
                .diagnose();
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "{'appliedIndex': 49} | has applied 49 of 50",
                "{'term': 3} | does not follow the leader",
                "{'ready': false, 'leaderId': null, 'problems': [{'kind': 'NO_LEADER', 'sentence': 'lonely'}]} | lonely",
                "{'problems': [{'kind': 'CANNOT_VOTE', 'sentence': 'lost entries'}]} | lost entries",
                "{'problems': [{'kind': 'DISK_FULL', 'sentence': 'no space'}]} | no space",
                "{'links': [{'peer': 1, 'state': 'disconnected', 'problem': 'refused'}]} | no working link"
            })
    void stopsOnlyTheWeakServer(String change, String reason) {
        reports.get(3L).setAll(json(change));

        assertThat(mayStop(2).finding()).isEqualTo(Finding.UNSAFE_TO_STOP);
        assertThat(mayStop(2).sentence()).contains("node 3", reason);
        assertThat(mayStop(3).finding()).isEqualTo(Finding.SAFE_TO_STOP);
    }

    @Test
    void countsStuckVotersButKeepsOneThatApplies() {
        String stuck = "{'ready': false, 'appliedIndex': 9, 'openEntry': {'index': 10, 'stuck': true}}";
        reports.get(2L).setAll(json(stuck));
        reports.get(3L).setAll(json(stuck));

        assertThat(mayStop(2).finding()).isEqualTo(Finding.SAFE_TO_STOP);
        assertThat(mayStop(1).sentence()).startsWith("do not stop").contains("no voter that gets past");

        reports.get(1L).setAll(json(stuck)); // only a learner has applied the entry
        assertThat(mayStop(1).finding()).isEqualTo(Finding.SAFE_TO_STOP);

        reports.get(3L).put("commitIndex", 49);
        assertThat(mayStop(2).finding()).isEqualTo(Finding.UNSAFE_TO_STOP);
    }

    @Test
    void countsAVoterThatRebuildsAfterAFailedCommand() {
        reports.get(3L).setAll(json("{'ready': false, 'problems': [{'kind': 'REBUILDING', 'sentence': ''}]}"));

        assertThat(mayStop(2).finding()).isEqualTo(Finding.SAFE_TO_STOP);
    }

    @Test
    void doesNotCountASilentServer() {
        reports.remove(3L);

        assertThat(mayStop(1).sentence()).contains("would keep only [2]", "node 3 does not answer");
        assertThat(mayStop(3).finding()).isEqualTo(Finding.SAFE_TO_STOP);
    }

    @Test
    void waitsForAJointMembershipToEnd() {
        JsonNode leaving = reports.get(1L).path("members").path(2);
        leaving.asObject().put("standing", "leaving");

        assertThat(mayStop(2).sentence()).contains("is changing its membership");
    }

    @Test
    void advisesATransferBeforeTheLeaderStops() {
        assertThat(mayStop(1))
                .isEqualTo(new Diagnosis(
                        Finding.SAFE_TO_STOP, "a quorum remains without node 1; 'transfer' moves the leader first"));
    }
}
