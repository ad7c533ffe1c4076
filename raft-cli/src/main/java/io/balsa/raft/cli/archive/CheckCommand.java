package io.balsa.raft.cli.archive;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.common.Subcommand;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.StoreInspection;
import io.balsa.raft.storage.file.StoreReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa archive check}: lists the generations and gaps, and fails if an operator should look. */
@Command(
        name = "check",
        description = "Lists an archive's generations and gaps. Fails if it is stale or corrupt, or has a recent gap.")
final class CheckCommand extends Subcommand {

    @Parameters(paramLabel = "DIR", description = "The archive, which may be running.")
    private Path directory = Path.of("");

    @Option(
            names = "--max-age",
            paramLabel = "DURATION",
            description = "Fail if the newest time mark is older (default: 1m).")
    private Duration maxAge = Duration.ofMinutes(1);

    @Option(
            names = "--gap-age",
            paramLabel = "DURATION",
            description = "Fail for this long after a gap has healed (default: 1h).")
    private Duration gapAge = Duration.ofHours(1);

    @Option(names = "--verify", description = "Also read every backup and log, and check their checksums.")
    private boolean verify;

    private final List<String> problems = new ArrayList<>();
    private Marks.@Nullable Mark newest;

    @Override
    public Integer call() throws CommandFailure, IOException {
        for (Generation generation : Archive.reading(directory).generations()) {
            try {
                list(generation);
            } catch (IOException | StorageException e) {
                if (generation.isPublished()) { // otherwise it was pruned meanwhile
                    problems.add(generation.name() + " is corrupt: " + e.getMessage());
                }
            }
        }
        if (newest == null) {
            problems.add("the archive has never caught up with a cluster");
        } else if (Duration.between(newest.time(), Instant.now()).abs().compareTo(maxAge) > 0) {
            problems.add("the archive is stale: its newest mark is index " + newest.index() + " at " + newest.time());
        }
        problems.forEach(this::warn);
        return problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private void list(Generation generation) throws IOException {
        List<Marks.Mark> marks = generation.marks().all();
        Optional<String> gap = generation.gap();
        if (gap.isPresent()) {
            out().println("GAP: only the next backup is known to cover " + gap.get());
            if (marks.isEmpty()
                    || Duration.between(marks.get(0).time(), Instant.now()).compareTo(gapAge) < 0) {
                problems.add("there is a recent gap before " + generation.name());
            }
        }
        for (Marks.Mark mark : marks) {
            if (newest != null && newest.time().plus(Marks.TOLERANCE).isBefore(mark.time())) {
                out().println("no marks from " + inWords(newest) + " to " + inWords(mark));
            }
            newest = mark;
        }
        Backup.Head base =
                verify ? generation.backup().verified() : generation.backup().head();
        out().println(generation.name() + ": backup at index " + base.info().index() + ", "
                + (marks.isEmpty()
                        ? "no marks"
                        : "marks from " + inWords(marks.get(0)) + " to " + inWords(marks.get(marks.size() - 1))));
        if (verify) {
            try (StoreInspection log =
                    StoreInspection.of(directory.resolve(generation.name()).resolve(Generation.LOG))) {
                StoreReport report = log.overview(StoreInspection.Progress.NONE);
                if (!report.isSound()) {
                    throw report.damage().get(0);
                }
                if (!marks.isEmpty()
                        && report.log().last().index()
                                < marks.get(marks.size() - 1).index()) {
                    throw new IOException(
                            "its log ends at " + report.log().last().index() + ", before its last mark");
                }
            }
        }
    }

    private static String inWords(Marks.Mark mark) {
        return mark.time() + " (index " + mark.index() + ")";
    }
}
