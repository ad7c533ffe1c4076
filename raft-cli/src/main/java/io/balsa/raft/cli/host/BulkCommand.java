package io.balsa.raft.cli.host;

import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.common.Output;
import io.balsa.raft.cli.common.ProgressOption;
import io.balsa.raft.cli.common.Subcommand;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that changes many groups and prints a summary. */
abstract class BulkCommand extends Subcommand {

    @Mixin
    final ClusterOptions options = new ClusterOptions();

    @Option(names = "--json", description = "Print the counts and the first errors as JSON.")
    private boolean json;

    private long nextProgressNanos = System.nanoTime();

    /** Prints the tally and returns the exit code. */
    final int report(String action, Tally tally) {
        String text = action + " " + tally.succeeded() + (tally.succeeded() == 1 ? " group" : " groups")
                + (tally.failed() == 0 ? "" : "; " + tally.failed() + " failed");
        print(Map.of("succeeded", tally.succeeded(), "failed", tally.failed(), "errors", tally.errors()), text);
        tally.errors().forEach(this::warn);
        return tally.errors().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    final void print(Object value, String text) {
        print(value, List.of(text));
    }

    final void print(Object value, List<String> lines) {
        new Output(spec, json, new ProgressOption()).print(value, lines);
    }

    /** Prints at most one line a second. */
    final synchronized void progress(String line) {
        if (System.nanoTime() - nextProgressNanos >= 0) {
            nextProgressNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
            warn(line);
        }
    }
}
