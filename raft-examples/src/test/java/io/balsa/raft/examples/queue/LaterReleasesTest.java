package io.balsa.raft.examples.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.Page;
import io.balsa.raft.examples.queue.Jobs.Cancel;
import io.balsa.raft.examples.queue.Jobs.Change;
import io.balsa.raft.examples.queue.Jobs.Claim;
import io.balsa.raft.examples.queue.Jobs.Complete;
import io.balsa.raft.examples.queue.Jobs.Retry;
import io.balsa.raft.examples.queue.Jobs.Submit;
import io.balsa.raft.testkit.Simulation;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the manual shows of the queue and its later releases. */
class LaterReleasesTest {

    @Test
    @Tag("long")
    void deploymentPassesTheSimulator() {
        Simulation.of(WorkQueue::new)
                .upgradeFrom(FirstWorkQueue::new, 1, 3)
                .commands(random -> Jobs.PROTOCOL.commands().encode(anyChange(random)))
                .seeds(1, 3)
                .run()
                .assertPassed();
    }

    @Test
    @Tag("long")
    void parkingPassesTheSimulator() {
        Simulation.of(WorkQueue::new)
                .upgradeFrom(WorkQueue::new, 2, 3)
                .commands(random ->
                        Jobs.PROTOCOL.commands().encode(random.nextBoolean() ? new Claim(1) : anyChange(random)))
                .seeds(1, 1)
                .run()
                .assertPassed();
    }

    private static Change anyChange(RandomGenerator random) {
        String id = "job-" + random.nextInt(20);
        return switch (random.nextInt(9)) {
            case 0 -> new Cancel(id);
            case 1, 2 -> new Claim(random.nextInt(1, 500));
            case 3, 4 -> new Complete(id, random.nextInt(1, 4));
            case 5 -> new Retry(id);
            default -> new Submit(id, "payload", random.nextInt(500));
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"../raft-examples/README.md", "operating/application.md", "guides/server.md"})
    void pageShowsCompiledCode(String page) {
        String compiled = Page.words(Page.source("main", "queue/WorkQueue.java")
                + Page.source("main", "queue/QueueServer.java")
                + Page.source("main", "queue/QueueClient.java")
                + Page.source("main", "queue/Outbox.java")
                + Page.source("test", "tutorial/FailedDeliveryTest.java")
                + Page.source("test", "queue/LaterReleasesTest.java"));

        assertThat(Page.read(page).code()).isNotEmpty().allMatch(compiled::contains);
    }
}
