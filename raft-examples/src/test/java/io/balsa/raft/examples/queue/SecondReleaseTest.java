package io.balsa.raft.examples.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.Page;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the manual shows of the queue and its second release. */
class SecondReleaseTest {

    @ParameterizedTest
    @ValueSource(strings = {"guides/work-queue.md", "operating/application.md"})
    void pageShowsCompiledCode(String page) {
        String compiled = Page.words(Page.source("main", "queue/WorkQueue.java")
                + Page.source("main", "queue/QueueServer.java")
                + Page.source("main", "queue/QueueClient.java")
                + Page.source("test", "queue/SecondReleaseTest.java"));

        assertThat(Page.read(page).code()).isNotEmpty().allMatch(compiled::contains);
    }
}
