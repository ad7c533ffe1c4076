package io.balsa.raft.cli.common;

import java.util.Set;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code balsa completion}: lets a shell complete the commands and options of this program. */
@Command(
        name = "completion",
        description = "Prints a completion script for a program or alias named ${ROOT-COMMAND-NAME}:"
                + " source <(${ROOT-COMMAND-NAME} completion bash)")
public final class CompletionCommand extends Subcommand {

    private static final Set<String> SHELLS = Set.of("bash", "zsh"); // the same script is good for both

    @Parameters(index = "0", paramLabel = "SHELL", description = "bash or zsh.")
    private String shell = "";

    @Override
    public Integer call() {
        if (!SHELLS.contains(shell)) {
            throw usageError("completion supports bash and zsh, not " + shell);
        }
        var program = spec.commandLine().getParent();
        spec.commandLine().getOut().println(AutoComplete.bash(program.getCommandName(), program));
        return ExitCode.OK;
    }
}
