package io.balsa.raft.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.Page;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("ReadmeTest: The README")
@Tag("long")
class ReadmeTest {

    @Test
    @DisplayName("shows the embedding example's source with its imports, apart from line breaks")
    void matchesTheSource() {
        String compiled = Page.words(Page.source("main", "embedding/Counter.java"));

        assertThat(Page.read("../README.md").code()).containsExactly(compiled);
    }
}
