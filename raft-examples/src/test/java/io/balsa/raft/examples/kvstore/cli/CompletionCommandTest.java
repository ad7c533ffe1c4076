package io.balsa.raft.examples.kvstore.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.examples.kvstore.KvStoreMain;
import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("CompletionCommandTest: The completion script")
@Tag("long")
class CompletionCommandTest {

    @TempDir
    private Path directory;

    @Test
    @DisplayName("is valid bash, and completes commands and options")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs a recent bash")
    void completesInBash() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/bin/bash")), "needs bash");
        StringWriter out = new StringWriter();
        int exitCode =
                KvStoreMain.commandLine().setOut(new PrintWriter(out, true)).execute("completion", "bash");
        Path script = Files.writeString(directory.resolve("completion"), out.toString());

        assertThat(exitCode).isEqualTo(ExitCode.OK);
        assertThat(bash("-n", script.toString())).isEmpty();
        assertThat(completionsOf(script, "kvstore", "incr")).isEqualTo("increment");
        assertThat(completionsOf(script, "kvstore", "scan", "--lim")).isEqualTo("--limit");
    }

    private String completionsOf(Path script, String... words) throws IOException {
        String line = String.join(" ", words);
        return bash(
                        "-c",
                        "source '" + script + "'; COMP_WORDS=(" + line + "); COMP_CWORD=" + (words.length - 1)
                                + "; _complete_kvstore 2>&-; echo \"${COMPREPLY[@]}\"")
                .strip();
    }

    private String bash(String... arguments) throws IOException {
        return Launcher.program("bash", arguments).run(directory).both();
    }
}
