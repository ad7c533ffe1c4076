package io.balsa.raft.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.benchmarks.node.Subject;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

@DisplayName("CommandLineTest: The command line")
@Tag("long")
final class CommandLineTest {

    private static CommandLine.ParseResult parse(String line) {
        return Benchmarks.commandLine().parseArgs(line.split(" ", -1)).subcommand();
    }

    @Test
    @DisplayName("accepts lists of numbers and of subject names")
    void lists() {
        CommandLine.ParseResult cluster =
                parse("cluster --subjects null,sync-only --concurrency 1,64 --payload 16,4096");

        assertThat(cluster.<List<Subject>>matchedOptionValue("subjects", List.of()))
                .containsExactly(Subject.NULL, Subject.SYNC_ONLY);
        assertThat(cluster.<List<Integer>>matchedOptionValue("concurrency", List.of()))
                .containsExactly(1, 64);
        assertThat(cluster.<List<Integer>>matchedOptionValue("payload", List.of()))
                .containsExactly(16, 4096);
    }

    @ParameterizedTest(name = "{0}")
    @DisplayName("parses the options of each benchmark command")
    @ValueSource(
            strings = {
                "cluster --load async,blocking:64,callbacks,open:10_000 --seconds 1.5 --warmup 0.25",
                "remote --load blocking --growing --json out.json",
                "reads --policy linearizable,lease,local",
                "overload --subjects balsa-limited,balsa-remote --parts slow-leader --rate 200",
                "cluster --load poisson:500,leader-reads:500,follower-reads:500",
                "overload --subjects sqlite,rocksdb,session --parts twice-capacity,bulk-load",
                "service --subjects state,table,protobuf --rows 1000,1_000_000 --load bytes,typed-all --parts rates,restore",
                "queries --stores table,sqlite,rocksdb --load scans,slow-commands,short-queries --rows 1000",
                "failover --signal kill,stop",
                "failover --trials 20 --lease-reads",
                "groups --parts idle,failover --groups 1,10_000",
                "groups --parts throughput --load callbacks --no-standalone",
                "groups --groups 16,1000 --concurrency 1024,16384 --busy 16 --vary-at 1000"
            })
    void commands(String line) {
        assertThat(parse(line).matchedOptions()).isNotEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @DisplayName("takes a delay with its unit")
    @CsvSource({"1ms, 1000", "10ms, 10000", "250us, 250", "1.5s, 1500000", "1m30s, 90000000", "PT1S, 1000000"})
    void delays(String text, long micros) {
        Duration delay = parse("cluster --sync-delay " + text).matchedOptionValue("sync-delay", Duration.ZERO);

        assertThat(delay.toNanos()).isEqualTo(micros * 1000);
    }

    @ParameterizedTest(name = "{0}")
    @DisplayName("rejects invalid arguments")
    @ValueSource(
            strings = {
                "cluster --concurrency 0",
                "cluster --rounds -1",
                "cluster --warmup x",
                "cluster --seconds 0.0",
                "cluster --warmup -0.5",
                "cluster --load open",
                "cluster --load async:0",
                "cluster --load busy",
                "cluster --load leader-reads",
                "groups --load poisson",
                "cluster --build old",
                "cluster --build old=missing.jar",
                "cluster --build old=src",
                "remote --load async:4",
                "cluster --json missing/out.json",
                "cluster --json src",
                "cluster --subjects nobody",
                "cluster --sync-delay 1",
                "failover --trials 0",
                "service --rows 0",
                "growth --state-mib 0",
                "edges",
                "edges new=balsa.jar --rows 0",
                "groups --groups 0",
                "groups --parts busy",
                "groups --load open",
                "remote --build old=missing.jar",
                "nothing"
            })
    void nonsense(String line) {
        assertThatThrownBy(() -> parse(line)).isInstanceOf(ParameterException.class);
    }

    @ParameterizedTest(name = "{0}")
    @DisplayName("explains why a subject cannot run")
    @CsvSource({
        "cluster --subjects jgroups-raft, -Ppeers",
        "cluster --subjects ratis, -Ppeers",
        "cold-start --subjects ratis, -Ppeers",
        "overload --subjects sofa-jraft-limited, -Ppeers",
        "overload --parts bulk-load, sqlite",
        "overload --subjects session --parts burst, balsa-limited",
        "service --build old=target/classes, raft-jackson",
        "reads --subjects sofa-jraft --policy lease, -Ppeers",
        "reads --subjects sofa-jraft, no local reads",
        "reads --subjects ratis, no comparable reads",
        "reads --subjects null, no comparable reads",
        "groups --sofa-jraft, -Ppeers",
        "groups --groups 16 --busy 16, larger number of groups",
        "groups --groups 16 --vary-at 100, among --groups",
        "groups --sofa-jraft --groups 1000, at most 100",
        "cluster --subjects sofa-jraft --sync-delay 1ms, cannot delay"
    })
    void peers(String line, String message) {
        StringWriter errors = new StringWriter();

        int exitCode = Benchmarks.commandLine().setErr(new PrintWriter(errors)).execute(line.split(" ", -1));

        assertThat(exitCode).isEqualTo(2);
        assertThat(errors.toString()).contains(message);
    }
}
