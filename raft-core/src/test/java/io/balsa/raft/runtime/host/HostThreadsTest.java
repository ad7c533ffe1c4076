package io.balsa.raft.runtime.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts a host in another JVM, which is the only way to choose the number of processors. */
final class HostThreadsTest {

    @ParameterizedTest
    @CsvSource({"1, 1, 4", "12, 6, 6", "100, 8, 32"})
    void theDefaultsAreHalfTheProcessorsWithinLimits(int processors, int consensus, int apply)
            throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:ActiveProcessorCount=" + processors,
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Child.class.getName(),
                        Integer.toString(consensus),
                        Integer.toString(apply))
                .redirectErrorStream(true)
                .start();

        try {
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);

            assertThat(process.waitFor()).as(output).isZero();
        } finally {
            process.destroyForcibly();
        }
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
            return Long.toString(Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().startsWith("raft-1-" + pool))
                    .count());
        }
    }
}
