package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.Threads;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts a host in another JVM, which is the only way to choose the number of processors. */
@Tag("long")
final class HostThreadsTest {

    @TempDir
    private Path directory;

    @Test
    void theDefaultsAreHalfTheProcessors() throws IOException {
        assertThreads(12, 6, 6);
    }

    @ParameterizedTest
    @CsvSource({"1, 1, 4", "100, 8, 32"})
    void theDefaultsHaveLimits(int processors, int consensus, int apply) throws IOException {
        assertThreads(processors, consensus, apply);
    }

    private void assertThreads(int processors, int consensus, int apply) throws IOException {
        Launcher.java("-XX:ActiveProcessorCount=" + processors)
                .mainClass(Child.class, Integer.toString(consensus), Integer.toString(apply))
                .run(directory)
                .succeeded();
    }

    /** Fails unless a host has the given numbers of consensus and apply threads. */
    static final class Child {

        private Child() {}

        public static void main(String[] expected) {
            try (Hosts hosts = new Hosts()) {
                hosts.start(1);
                assertThat(new String[] {count("consensus"), count("apply")}).isEqualTo(expected);
            }
        }

        private static String count(String pool) {
            return Long.toString(Threads.named("raft-1-" + pool).size());
        }
    }
}
