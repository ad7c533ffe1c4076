package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.InProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class NeededCommandsTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "--version",
                "--help",
                "-hV status",
                "help group create",
                "help explode",
                "explode status",
                "status --help",
                "--verbose=false --help backup",
                "--clustr x status",
                "--learner status",
                "--token-file status --json group list --explode",
                "--data=log log dump --from x",
                "-- status",
                "completion bash",
                "--verbose=false completion bash"
            })
    @Tag("long")
    void theProgramBehavesAsWithAllItsCommands(String line) {
        assertBehavesAsWithAllCommands(line.isEmpty() ? new String[0] : line.split(" ", -1));
    }

    @Test
    void anArgumentFileMayNameTheCommand(@TempDir Path directory) throws IOException {
        assertBehavesAsWithAllCommands("@" + Files.writeString(directory.resolve("arguments"), "log dump --help"));
    }

    @ParameterizedTest
    @CsvSource({
        "status --cluster x, status",
        "backup status, backup",
        "--version, ''",
        "help, ''",
        "help log dump, log",
        "--verbose status, status",
        "--cluster x status, archive status"
    })
    void onlyTheNeededCommandsAreBuilt(String line, String built) {
        List<String> names = BalsaMain.commandLineFor(line.split(" ", -1)).getSubcommands().values().stream()
                .filter(command -> command.getCommandSpec().userObject() != null)
                .map(command -> command.getCommandName())
                .toList();

        assertThat(String.join(" ", names)).isEqualTo(built);
    }

    private static void assertBehavesAsWithAllCommands(String... args) {
        assertThat(InProcess.run(BalsaMain.commandLineFor(args), List.of(args)))
                .isEqualTo(InProcess.run(BalsaMain.commandLine(), List.of(args)));
    }
}
