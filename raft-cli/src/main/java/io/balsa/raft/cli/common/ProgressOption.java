package io.balsa.raft.cli.common;

import io.balsa.raft.storage.file.StoreInspection;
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
                : (bytes, total) -> {};
    }

    boolean isWanted() {
        return forced || StillWorking.hasTerminal();
    }
}
