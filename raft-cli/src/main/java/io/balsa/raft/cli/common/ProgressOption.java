package io.balsa.raft.cli.common;

import io.balsa.raft.storage.file.StoreInspection;
import java.io.Console;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** The {@code --progress} option of commands that scan or copy much data. */
public final class ProgressOption {

    @Option(names = "--progress", description = "Report progress on standard error even if it is not a terminal.")
    private boolean forced;

    /** Starts reporting for this command, if progress is wanted. */
    public StoreInspection.Progress start(CommandSpec command) {
        return isWanted()
                ? new ByteProgress(command.root().name(), command.commandLine().getErr(), System::nanoTime)
                : (_, _) -> {};
    }

    boolean isWanted() {
        return forced || hasTerminal();
    }

    /** Whether the process runs in a terminal. Progress reports are for people, not for files. */
    @SuppressWarnings("SystemConsoleNull") // it is null without a terminal, unless jdk.console names another provider
    private static boolean hasTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }
}
