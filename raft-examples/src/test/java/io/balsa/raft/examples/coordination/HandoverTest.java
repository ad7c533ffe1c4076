package io.balsa.raft.examples.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.examples.Examples;
import io.balsa.raft.fixtures.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HandoverTest {

    private static final Pattern LEADER = Pattern.compile("Leader: (\\w), with token (\\d+)");

    @Test
    @Tag("long")
    void anotherInstanceLeadsOnceTheLeaderIsKilled(@TempDir Path directory) throws IOException {
        try (ChildProcess example = Examples.start(directory, Handover.class.getName())) {
            example.awaitLines(1, "Killing");
            List<ProcessHandle> instances = example.handle().children().toList();

            assertThat(example.exitCode()).as(example::log).isZero();

            List<MatchResult> leaders =
                    LEADER.matcher(example.output()).results().toList();
            assertThat(leaders).as(example::output).hasSize(2);
            String killed = leaders.get(0).group(1);
            List<String> survivors = new ArrayList<>(List.of("a", "b", "c"));
            survivors.remove(killed);
            assertThat(leaders.get(1).group(1)).isIn(survivors);
            assertThat(Long.parseLong(leaders.get(1).group(2)))
                    .isGreaterThan(Long.parseLong(leaders.get(0).group(2)));
            assertThat(example.output())
                    .containsSubsequence("Registered: [a, b, c]", "Killing " + killed, "Registered: " + survivors);
            await().until(() -> instances.stream().noneMatch(ProcessHandle::isAlive));
        }
    }
}
