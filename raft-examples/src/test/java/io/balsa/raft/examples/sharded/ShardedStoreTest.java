package io.balsa.raft.examples.sharded;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.Examples;
import io.balsa.raft.fixtures.ChildProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardedStoreTest {

    @Test
    @Tag("long")
    void keepsEveryKeyWhenAHostStops(@TempDir Path directory) throws IOException {
        try (ChildProcess example = Examples.start(directory, ShardedStore.class.getName())) {
            assertThat(example.exitCode()).as(example::log).isZero();
            assertThat(example.output()).contains("Wrote 1000 keys to 16 shards", "read 1000 of 1000 keys back");
        }
    }
}
