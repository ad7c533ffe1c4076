package io.balsa.raft.cli.archive;

import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.Subcommand;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.text.DataPath;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.Stack;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa archive}, whose subcommand is {@code run} unless another is named. */
@Command(
        name = "archive",
        description =
                "Keeps backups and the log after them, for a restore to any second. 'archive DIR' means 'archive run DIR'.",
        preprocessor = ArchiveCommand.RunByDefault.class,
        subcommands = {ArchiveCommand.Run.class, CheckCommand.class})
public final class ArchiveCommand {

    private ArchiveCommand() {}

    static final class RunByDefault implements IParameterPreprocessor {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli passes a Stack
        public boolean preprocess(Stack<String> words, CommandSpec command, ArgSpec none, Map<String, Object> info) {
            boolean isNamed = !words.isEmpty()
                    && Set.of("run", "check", "-h", "--help", "-V", "--version").contains(words.peek());
            if (command.name().equals("archive") && !isNamed) {
                words.push("run");
            }
            return false;
        }
    }

    @Command(
            name = "run",
            description = {
                "Copies the committed log until it is stopped. The cluster never waits for it.",
                "--timeout limits each stall of a read (default: 4s) or of a backup."
            })
    static final class Run extends Subcommand {

        private static final Duration LONGEST_POLL = Duration.ofSeconds(1);

        @Parameters(paramLabel = "DIR", description = "The archive; one for each cluster and history.")
        private Path directory = Path.of("");

        @Option(names = "--base-every", paramLabel = "DURATION", description = "Time between backups (default: 6h).")
        private Duration baseEvery = Duration.ofHours(6);

        @Option(
                names = "--keep",
                paramLabel = "DURATION",
                description = "How far back a restore can go (default: 168h).")
        private Duration keep = Duration.ofDays(7);

        @Option(
                names = "--poll",
                paramLabel = "DURATION",
                description = "Pause between reads of the log, up to 1s (default: 100ms).")
        private Duration poll = Duration.ofMillis(100);

        @Mixin
        private final ClusterOptions options = new ClusterOptions();

        @Override
        @SuppressWarnings("try") // the lock is only held
        public Integer call() throws CommandFailure, IOException, InterruptedException {
            if (poll.isZero() || poll.compareTo(LONGEST_POLL) > 0) {
                throw usageError("--poll must be positive, and at most 1s");
            }
            if (baseEvery.isZero() || keep.isZero()) {
                throw usageError("--base-every and --keep must be positive");
            }
            if (keep.compareTo(baseEvery) < 0) {
                throw usageError(
                        "--keep must be at least --base-every, whose defaults are 168h and 6h; 'm' means minutes");
            }
            DataPath.check("DIR", directory);
            Archive archive = new Archive(new NioDisk(directory));
            Archiver.Settings settings =
                    new Archiver.Settings(poll, baseEvery, keep, FileStorage.DEFAULT_SEGMENT_BYTES);
            try (Servers servers = new Servers(options, directory);
                    Closeable ignored = archive.lock();
                    Archiver archiver = new Archiver(archive, servers, settings, InstantSource.system(), this::warn)) {
                try {
                    archive.recordInterval(baseEvery);
                } catch (IOException e) { // the archive must start on a full disk, because it can free some of it
                    warn("'archive check' may not know --base-every: " + e);
                }
                while (true) {
                    Thread.sleep(archiver.step().toMillis());
                }
            } catch (OutOfMemoryError _) {
                throw new CommandFailure("a command does not fit into the heap of "
                        + (Runtime.getRuntime().maxMemory() >> 20)
                        + " MiB; start Java with an -Xmx of at least five times the largest command");
            }
        }
    }
}
