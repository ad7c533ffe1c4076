package io.balsa.raft.drills.verdict;

import static io.balsa.raft.drills.verdict.SequenceServer.LEARNER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.drills.verdict.Sequence.Build;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** An operator follows the recovery page and {@code doctor}, while every second command throws. */
@Tag("soak")
@Tag("alone")
@Timeout(900)
@DisplayName("VerdictDrillIT: Three voters and a learner, with 1,000 good and 1,000 odd commands a second")
class VerdictDrillIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final List<Integer> IDS = List.of(1, 2, 3, LEARNER);
    private static final int MAX_KILLS = 10;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final String page = Files.readString(Path.of("../../docs/operating/recovery.md"));
    private final List<String> addresses =
            Ports.free(8).stream().map(port -> "127.0.0.1:" + port).toList();
    private final List<String> endpoints = addresses.stream()
            .limit(IDS.size())
            .map(address -> "http://" + address)
            .toList();
    private final Map<Integer, ChildProcess> processes = new ConcurrentHashMap<>();
    private final SequenceLoad load = new SequenceLoad(endpoints);

    VerdictDrillIT() throws IOException {}

    @AfterEach
    void stopAll() {
        load.close();
        processes.values().forEach(ChildProcess::close);
    }

    @Test
    @DisplayName("lose no write and show no wrong state through a leader's crash, a corrected build and a bad one")
    void surviveOddCommands() throws Exception {
        for (int id : IDS) {
            start(id, Build.ORIGINAL);
        }
        balsa("add 4 http://" + addresses.getLast() + " --learner").succeeded();
        awaitHealthy();
        load.start();
        measure("warm-up");

        assertThat(measure("original build").failed()).isPositive();
        assertThat(awaitHealthy()).contains("note: the state machine has thrown");

        killLeaderAndSkip();
        measure("after the skip");
        deployCorrectedBuild();
        assertThat(measure("corrected build").failed()).isZero();
        takeBackBadBuild();
        measure("after the bad build");

        load.stopAndCheck();
        balsa("verify").succeeded();
    }

    /** A kill can fall between a verdict and the next odd command, and then needs no operator. */
    private void killLeaderAndSkip() throws IOException {
        for (int kills = 1; ; kills++) {
            assertThat(kills).as("kills that left no command open").isLessThanOrEqualTo(MAX_KILLS);
            int leader = JsonMapper.shared()
                    .readTree(balsa("doctor --json --wait 2m").succeeded().out())
                    .path("servers")
                    .path(endpoints.getFirst())
                    .path("leaderId")
                    .asInt();
            process(leader).kill();
            start(leader, Build.ORIGINAL);
            String report = awaitDoctor("(?s)HEALTHY.*|AWAITS_VERDICT.*run: balsa skip.*");
            if (report.startsWith("AWAITS_VERDICT")) {
                System.out.println("kill " + kills + ": " + report);
                run(find("(?<=run: balsa ).*", report)).succeeded();
                awaitHealthy();
                return;
            }
        }
    }

    private void deployCorrectedBuild() throws IOException {
        for (int id : IDS) {
            replace(id, Build.CORRECTED);
            if (id == 1) {
                assertThat(awaitDoctor("(?s)STUCK.*nodes \\[2, 3, 4].*")).contains("node 1 has applied it");
            }
        }
        awaitHealthy();
        report("deployment");
    }

    private void takeBackBadBuild() throws IOException, InterruptedException {
        replace(2, Build.BAD);
        assertThat(awaitDoctor("(?s)STUCK.*")).contains("on nodes [2], but node 1 has applied it");
        measure("node 2 stuck");
        replace(2, Build.CORRECTED);
        awaitHealthy();
    }

    private void replace(int id, Build build) throws IOException {
        String check = find("(?m)(?<=^balsa )doctor --may-stop.*", page);
        run(check.replaceFirst("\\d+", Integer.toString(id)).replace("$CLUSTER", String.join(",", endpoints)))
                .succeeded();
        try (ChildProcess old = process(id)) {
            old.closeInput();
            old.result(PATIENCE).succeeded();
        }
        start(id, build);
    }

    private void start(int id, Build build) throws IOException {
        CompletableFuture<ChildProcess> serving = new CompletableFuture<>();
        processes.put(
                id,
                Launcher.java("-ea", "-Xmx384m")
                        .mainClass(
                                SequenceServer.class,
                                Integer.toString(id),
                                build.name(),
                                directory.resolve("data-" + id).toString())
                        .with(addresses)
                        .start(directory, "node-" + id, (process, line) -> {
                            if (line.equals("serving")) {
                                serving.complete(process);
                            } else if (line.startsWith(SequenceServer.ANSWER)) {
                                load.onRead(id, line.substring(SequenceServer.ANSWER.length()));
                            } else {
                                System.out.println("node " + id + ": " + line);
                            }
                        }));
        load.readFrom(
                id, serving.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join());
    }

    private ChildProcess process(int id) {
        return Objects.requireNonNull(processes.get(id));
    }

    /** Returns the rates of the next 10,000 applied commands. */
    private SequenceLoad.Rates measure(String phase) {
        var _ = load.takeRates();
        int goal = load.applied() + 10_000;
        await().atMost(PATIENCE).until(() -> load.applied() >= goal);
        SequenceLoad.Rates rates = load.takeRates();
        System.out.println(phase + ": " + rates);
        return rates;
    }

    private void report(String phase) {
        System.out.println(phase + ": " + load.takeRates());
    }

    private String awaitHealthy() {
        return balsa("doctor --wait 2m").succeeded().out();
    }

    private String awaitDoctor(String pattern) {
        return await().atMost(PATIENCE).until(() -> balsa("doctor").out(), out -> out.matches(pattern));
    }

    private Result balsa(String command) {
        return run(command + " --cluster " + String.join(",", endpoints));
    }

    private static Result run(String line) {
        return InProcess.run(BalsaMain.commandLine(), List.of(line.split(" ", -1)));
    }

    private static String find(String pattern, String text) {
        Matcher match = Pattern.compile(pattern).matcher(text);
        assertThat(match.find()).as("%s in %s", pattern, text).isTrue();
        return match.group();
    }
}
