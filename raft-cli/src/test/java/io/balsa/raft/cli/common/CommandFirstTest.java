package io.balsa.raft.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.BalsaMain;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParseResult;

final class CommandFirstTest {

    private final StringWriter output = new StringWriter();

    @ParameterizedTest
    @CsvSource({
        "help, Usage: balsa [",
        "--help, Usage: balsa [",
        "--help backup, Usage: balsa backup",
        "help backup, Usage: balsa backup",
        "help group create, Usage: balsa group create",
        "group help create, Usage: balsa group create",
        "help remove 3 --cluster 127.0.0.1:1, Usage: balsa remove"
    })
    @Tag("long")
    void helpPrintsTheUsageAndRunsNothing(String line, String usage) {
        assertThat(run(line)).isZero();
        assertThat(output.toString()).startsWith(usage);
    }

    @Test
    void helpForAnUnknownCommandIsAUsageError() {
        assertThat(run("help group explode")).isEqualTo(ExitCode.USAGE);
        assertThat(output.toString()).contains("no command 'explode'", "balsa group --help");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--cluster 127.0.0.1:1 --json --token-file status group list",
                "--token-file=status group --json --cluster=127.0.0.1:1 list",
                "--json group list --token-file status --cluster 127.0.0.1:1"
            })
    void optionsMayPrecedeTheirCommand(String line) {
        ParseResult list = BalsaMain.commandLine()
                .parseArgs(line.split(" ", -1))
                .subcommand()
                .subcommand();

        assertThat(list.commandSpec().qualifiedName()).isEqualTo("balsa group list");
        assertThat(list.hasMatchedOption("--json")).isTrue();
        assertThat(list.matchedOptionValue("--token-file", Path.of(""))).isEqualTo(Path.of("status"));
    }

    @Test
    void anArgumentMayBeCalledHelp() {
        ParseResult backup = BalsaMain.commandLine()
                .parseArgs("--cluster", "127.0.0.1:1", "backup", "help")
                .subcommand();

        assertThat(backup.isUsageHelpRequested()).isFalse();
        assertThat(backup.matchedPositional(0).stringValues()).isEqualTo(List.of("help"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--clustr 127.0.0.1:1 status", "--cluster", "--cluster 127.0.0.1:1", "--learner status"})
    void aWrongLeadingOptionIsAUsageError(String line) {
        assertThat(run(line)).isEqualTo(ExitCode.USAGE);
    }

    private int run(String line) {
        PrintWriter writer = new PrintWriter(output, true);
        return BalsaMain.commandLine().setOut(writer).setErr(writer).execute(line.split(" ", -1));
    }
}
