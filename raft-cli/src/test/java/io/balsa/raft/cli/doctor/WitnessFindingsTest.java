package io.balsa.raft.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.doctor.Doctor.Diagnosis;
import io.balsa.raft.cli.doctor.Doctor.Finding;
import io.balsa.raft.cli.host.GroupView;
import io.balsa.raft.cli.host.Replica;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Node 1 is the witness. */
@DisplayName("WitnessFindingsTest: The recovery of a group with a witness")
class WitnessFindingsTest {

    @Test
    void namesAFullReplicaAlthoughTheWitnessHasTheNewestLog() {
        Diagnosis diagnosis = diagnose(report(5, 5, 1, 20), report(5, 5, 2, 17));

        assertThat(diagnosis.finding()).isEqualTo(Finding.NO_QUORUM);
        assertThat(diagnosis.sentence())
                .contains("Node 1 is a witness, which has no state, so never force it")
                .contains("force a full replica: of those that answered, node 2 has the longest log")
                .contains("Only the witness holds entries 18 to 20", "start the witness beside node 2");
    }

    @Test
    void namesNoEntriesIfTheReplicaHasThemAll() {
        assertThat(diagnose(report(5, 5, 1, 17), report(5, 5, 2, 17)).sentence())
                .endsWith("node 2 has the longest log");
    }

    @Test
    void warnsOfTheEntriesOfAWitnessThatIsDown() {
        assertThat(diagnose(report(3, 3, 2, 17)).sentence())
                .contains("The witness may hold entries after 17", "start the witness beside node 2");
    }

    @Test
    void advisesABackupIfOnlyTheWitnessHasData() {
        assertThat(List.of(
                        diagnose(report(3, 3, 1, 20)),
                        diagnose(report(3, 3, 1, 20), report(3, 3, 2, 0), report(3, 3, 3, 0)),
                        diagnose(report(3, 2, 1, 20), report(3, 2, 2, 0), report(3, 2, 3, 0))))
                .allSatisfy(diagnosis -> assertThat(diagnosis.sentence())
                        .contains("never force it", "restore a backup", "--replay DIR")
                        .doesNotContain("force-membership"));
    }

    @Test
    void choosesAFullReplicaAmongSurvivingLearners() {
        assertThat(diagnose(report(3, 1, 1, 20), report(3, 1, 2, 17), report(3, 1, 3, 0))
                        .sentence())
                .contains("The best survivor is node 2", "--id 2", "Only the witness holds entries 18 to 20")
                .doesNotContain("best survivor instead");
    }

    @Test
    void neverForcesAContradictedWitness() {
        ObjectNode witness = contradicted(report(3, 3, 1, 20));

        assertThat(diagnose(witness, contradicted(report(3, 3, 2, 17))).sentence())
                .contains("force-membership --data DIR --id 2");
        assertThat(diagnose(witness, report(3, 3, 2, 17)).sentence())
                .contains("node 1, a witness")
                .doesNotContain("force-membership");
    }

    @Test
    void saysThatANewClusterOfWitnessesCannotStart() {
        ObjectNode second = report(3, 3, 2, 0).put("witness", true);
        ObjectNode third = report(3, 3, 3, 0);

        Diagnosis withAReplica = diagnose(report(3, 3, 1, 0), second, third);
        Diagnosis without = diagnose(report(3, 3, 1, 0), second, third.put("witness", true));

        assertThat(withAReplica.finding()).isEqualTo(Finding.ELECTION);
        assertThat(without.finding()).isEqualTo(Finding.UNHEALTHY);
        assertThat(without.sentence()).startsWith("the voters [1, 2, 3] all run as witnesses");
    }

    private static ObjectNode contradicted(ObjectNode report) {
        report.putArray("problems").addObject().put("kind", "CONTRADICTED").put("sentence", "contradicted");
        return report;
    }

    private static Diagnosis diagnose(ObjectNode... reports) {
        List<Replica> replicas =
                Stream.of(reports).map(report -> Replica.ofNode(0, report)).toList();
        Census census = new Census(GroupView.of(replicas).values(), Map.of());
        return new Doctor(Stream.of(reports).map(ServerReport::of).toList(), 0, census, Optional.empty()).diagnose();
    }

    /** The members with the highest ids vote. */
    private static ObjectNode report(int members, int voters, long id, long lastIndex) {
        ObjectNode report = JsonNodeFactory.instance.objectNode().put("id", id).put("witness", id == 1);
        report.put("role", "follower").put("lastIndex", lastIndex).put("commitIndex", lastIndex);
        for (int member = 1; member <= members; member++) {
            report.withArrayProperty("members")
                    .addObject()
                    .put("id", member)
                    .put("address", "local:" + member)
                    .put("voter", member > members - voters)
                    .put("witness", member == 1);
        }
        return report;
    }
}
