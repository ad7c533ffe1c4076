package io.balsa.raft.cli.archive;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.common.Subcommand;
import io.balsa.raft.cli.replay.Replay;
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
        description =
                "Lists an archive's generations and gaps. Fails if it is stale or corrupt, has a recent gap, or backups are overdue.")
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

    @Option(names = "--verify", description = "Also read every backup and log, as a restore does.")
    private boolean verify;

    private final List<String> problems = new ArrayList<>();
    private Marks.@Nullable Mark newest; // of the complete ones
    private long verifiedIndex; // where the previous generation's log ends; 0 if that is unknown

    @Override
    public Integer call() throws CommandFailure, IOException {
        Archive archive = Archive.reading(directory);
        List<Generation> all = archive.generations();
        for (Generation generation : all) {
            try {
                list(generation, generation.equals(all.getLast()));
            } catch (IOException | CommandFailure e) {
                verifiedIndex = 0;
                if (generation.isPublished()) { // otherwise it was pruned meanwhile
                    problems.add(generation.name() + " is corrupt: " + Replay.reasonOf(e));
                }
            }
        }
        if (archive.hasLostNewest(all)) {
            problems.add("the generation after " + all.getLast().name() + " is missing");
        }
        archive.refusal().ifPresent(problems::add);
        if (newest == null) {
            problems.add("the archive has never caught up with a cluster");
        } else {
            checkAge(newest, all.getLast(), archive);
        }
        problems.forEach(this::warn);
        return problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private void checkAge(Marks.Mark mark, Generation generation, Archive archive) {
        if (Duration.between(mark.time(), Instant.now()).abs().compareTo(maxAge) > 0) {
            problems.add("the archive is stale: its newest mark is index " + mark.index() + " at " + mark.time());
        }
        try {
            Instant based = generation.marks().first().orElse(mark).time();
            Duration age = Duration.between(based, mark.time()).minus(Marks.TOLERANCE);
            if (archive.interval().stream()
                    .anyMatch(interval -> age.dividedBy(2).compareTo(interval) > 0)) {
                problems.add("backups are overdue: the last is from " + based + "; the archive's output says why");
            }
        } catch (IOException e) {
            problems.add(Replay.reasonOf(e));
        }
    }

    private void list(Generation generation, boolean isNewest) throws IOException, CommandFailure {
        List<Optional<Marks.Mark>> timeline = verify ? generation.timeline(isNewest) : List.of();
        List<Marks.Mark> marks = verify
                ? timeline.stream().flatMap(Optional::stream).toList()
                : generation.marks().outline();
        Optional<Generation.Gap> gap = generation.gap();
        if (gap.isPresent()) {
            out().println("GAP: only the next backup is known to cover " + gap.get());
            if (marks.isEmpty()
                    || Duration.between(marks.getFirst().time(), Instant.now()).compareTo(gapAge) < 0) {
                problems.add("there is a recent gap before " + generation.name());
            }
        }
        for (Marks.Mark mark : marks.stream().filter(Marks.Mark::isComplete).toList()) {
            if (newest != null && newest.time().plus(Marks.TOLERANCE).isBefore(mark.time())) {
                out().println("no marks from " + inWords(newest) + " to " + inWords(mark));
            }
            newest = mark;
        }
        long baseIndex = generation.backup().head().info().index();
        out().println(generation.name() + ": backup at index " + baseIndex + ", "
                + (marks.isEmpty()
                        ? "no marks"
                        : "marks from " + inWords(marks.getFirst()) + " to " + inWords(marks.getLast())));
        if (verify) {
            long joins = gap.map(missing -> missing.from() - 1).orElse(baseIndex);
            if (0 < verifiedIndex && verifiedIndex < joins) {
                problems.add("the entries " + (verifiedIndex + 1) + " to " + joins + " before " + generation.name()
                        + " are missing; use another copy of the archive to restore to a point among them");
            }
            verifiedIndex = replay(
                    generation, marks.isEmpty() ? baseIndex : marks.getLast().index());
        }
        if (marks.size() < timeline.size()) {
            throw new IOException(
                    "some of its marks are lost; near them, restore with --to-index instead of --to-time");
        }
    }

    /** Does all that a restore does before it writes, and returns the last index. */
    private long replay(Generation generation, long markedIndex) throws IOException, CommandFailure {
        RecoveryPoint point = RecoveryPoint.ofAll(directory, generation, markedIndex);
        try (Replay replay = new Replay(point.backup(), point.lastChecksum(), null)) {
            replay.continueWithArchive(point.logs(), point.notes());
            point.requireComplete(replay.lastIndex());
            return replay.lastIndex();
        }
    }

    private static String inWords(Marks.Mark mark) {
        return mark.time() + " (index " + mark.index() + ")";
    }
}
