package io.balsa.raft.cli.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

final class HostsTest {

    private static final Set<Long> RUNNING = Set.of(1L, 2L, 3L);

    private static List<Replica> survey(long... indexes) {
        return IntStream.range(0, indexes.length)
                .mapToObj(i -> follower(i + 1, indexes[i]))
                .toList();
    }

    private static Replica follower(int host, long index) {
        ObjectNode row = JsonNodeFactory.instance.objectNode();
        row.put("group", 0).put("host", host).put("state", "follower");
        row.put("lastIndex", index).put("commitIndex", index);
        ArrayNode members = row.putArray("members");
        RUNNING.forEach(id ->
                members.addObject().put("id", id).put("address", "host" + id).put("voter", true));
        return new Replica(row);
    }

    private static Optional<String> lossIn(List<List<Replica>> surveys) {
        return GroupView.of(Hosts.confirmed(RUNNING, surveys.iterator()::next))
                .get(0)
                .lostQuorum(RUNNING);
    }

    @Test
    void aFirstCommitDuringTheSurveyIsNoLoss() {
        assertThat(lossIn(List.of(survey(0, 0, 1), survey(1, 0, 1)))).isEmpty();
    }

    @Test
    void aLastingLossIsReported() {
        assertThat(lossIn(List.of(survey(0, 0, 1), survey(0, 0, 1)))).isPresent();
    }

    @Test
    void anIntactGroupIsSurveyedOnce() {
        assertThat(lossIn(List.of(survey(1, 0, 1)))).isEmpty();
    }
}
