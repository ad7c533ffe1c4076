package io.balsa.raft.benchmarks.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.benchmarks.Benchmarks;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("soak")
@DisplayName("PeersTest: A peer")
final class PeersTest {

    private static final int SYNC_MICROS = 30_000;
    private static final int SECONDS = 3;

    // As strace prints them.
    private static final String COMMAND_START = "\\x00\\x1f\\x3e\\x5d\\x7c\\x9b\\xba\\xd9";
    private static final String TLS_RECORD_START = "\\x17\\x03\\x03";

    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"jgroups-raft", "sofa-jraft", "ratis"})
    @DisplayName("waits for a sync before it acknowledges, syncs on every node, and binds only to loopback")
    void durability(String peer) throws IOException, InterruptedException {
        JsonNode medians = run(strace(), "cluster --load async:1 --subjects " + peer)
                .path("medians")
                .path(0);

        assertThat(medians.path("p50 us").asDouble()).isGreaterThanOrEqualTo(SYNC_MICROS);
        assertSyncedOnLoopback(peer, (long) (medians.path("commits/s").asDouble() * SECONDS));
    }

    @ParameterizedTest
    @CsvSource({
        "jgroups-raft-tls, false",
        "sofa-jraft-tls, false",
        "ratis-tls, false",
        "balsa-growing-tls, false",
        "sofa-jraft, true"
    })
    @DisplayName("writes readable commands to its sockets only without TLS, and turns Nagle's algorithm off")
    void encryption(String subject, boolean readable) throws IOException, InterruptedException {
        Path trace = dir.resolve("trace");
        List<String> strace = List.of(
                "strace",
                "-f",
                "-y",
                "-x",
                "--seccomp-bpf",
                "--string-limit=1024",
                "--output=" + trace,
                "--trace=write,writev,sendto,sendmsg,setsockopt");

        run(strace, "cluster --load async:1 --subjects " + subject);

        List<String> sent;
        try (Stream<String> calls = Files.lines(trace)) {
            sent = calls.filter(call -> call.contains("<socket:")).toList();
        }
        assertThat(sent.stream().anyMatch(call -> call.contains(COMMAND_START)))
                .as("a readable command")
                .isEqualTo(readable);
        assertThat(sent.stream().anyMatch(call -> call.contains('"' + TLS_RECORD_START)))
                .as("a TLS record")
                .isEqualTo(!readable);
        assertThat(sent.stream()
                        .collect(Collectors.groupingBy(call -> call.replaceFirst(".*?(<socket:\\[\\d+).*", "$1")))
                        .values())
                .filteredOn(calls ->
                        calls.stream().anyMatch(call -> call.contains(readable ? COMMAND_START : TLS_RECORD_START)))
                .as("the calls on each socket")
                .allMatch(calls -> calls.stream().anyMatch(call -> call.contains("TCP_NODELAY, [1]")));
    }

    /** Delays every sync, and records syncs and listening addresses. */
    private List<String> strace() {
        return List.of(
                "strace",
                "-f",
                "-y",
                "--seccomp-bpf",
                "--output=" + dir.resolve("trace"),
                "--trace=fsync,fdatasync,bind",
                "--inject=fsync,fdatasync:delay_enter=" + SYNC_MICROS);
    }

    private void assertSyncedOnLoopback(String peer, long commits) throws IOException {
        List<String> calls = Files.readAllLines(dir.resolve("trace"));
        for (int id = 1; id <= 3; id++) {
            String files = "/" + peer + "-" + id + "/";
            assertThat(calls.stream().filter(call -> call.contains(files)).count())
                    .as("syncs of node %d", id)
                    .isGreaterThanOrEqualTo(commits);
        }
        assertThat(calls)
                .filteredOn(call -> call.contains("AF_INET"))
                .isNotEmpty()
                .allMatch(call -> call.contains("127.0.0.1") || call.contains("\"::1\""));
    }

    @Test
    @DisplayName("commits in many groups")
    void groups() throws IOException, InterruptedException {
        JsonNode result = run(List.of(), "groups --parts throughput --groups 4 --concurrency 4 --sofa-jraft");

        JsonNode medians = result.path("throughput against a one-group host")
                .path("medians")
                .path(1);
        assertThat(medians.path("subject").asString()).isEqualTo("sofa-jraft");
        assertThat(medians.path("commits/s").asDouble()).isPositive();
    }

    private JsonNode run(List<String> wrapper, String arguments) throws IOException, InterruptedException {
        Path json = dir.resolve("result.json");
        Launcher benchmark = Launcher.jdkTool("java")
                .mainClass(
                        Benchmarks.class, (arguments + " --rounds 1 --tries 1 --prewarm 0 --warmup 0.2").split(" ", -1))
                .with("--seconds=" + SECONDS, "--dir=" + dir, "--json=" + json, "--jvm=-XX:TieredStopAtLevel=1");
        ChildProcess process = benchmark.wrappedIn(wrapper).start(dir);
        try {
            process.result(Duration.ofMinutes(3)).succeeded();
        } finally {
            process.handle().descendants().forEach(ProcessHandle::destroyForcibly);
            process.kill();
        }
        return JsonMapper.shared().readTree(json);
    }
}
