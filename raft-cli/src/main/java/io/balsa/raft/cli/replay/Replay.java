package io.balsa.raft.cli.replay;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.cli.backup.GroupFile;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotStreams;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.runtime.state.VerdictEntry.Verdict;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.OfflineStore;
import io.balsa.raft.storage.file.StoreInspection;
import io.balsa.raft.storage.file.StoreReport;
import io.balsa.raft.storage.file.directory.SharedNames;
import io.balsa.raft.storage.file.io.IoErrors;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The entries that a restore adds to a backup (ADR 271). Every check is made before the restore writes anything. */
public final class Replay implements OfflineStore.LaterEntries, AutoCloseable {

    public static final String NO_HOSTS = "the log of a host cannot be replayed; restore its backup without --replay";

    /** A position in a log, with the levels and the history as of that entry. */
    record Point(LogPosition last, GroupState group) {

        static Point of(LogPosition last, InputStream snapshot) throws IOException {
            try (SnapshotContent.Opened content = SnapshotContent.open(snapshot)) {
                return new Point(last, ReplicatedState.parse(content.sections()).group());
            }
        }

        static Point ofBackup(Path file) throws IOException {
            try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
                return of(ExportedSnapshot.read(in).info().last(), in);
            }
        }

        Point advance(StoreInspection store, long to) {
            Point[] point = {this};
            if (to > last.index()) {
                store.runs(last.index() + 1, to, run -> point[0] = point[0].after(run));
            }
            return point[0];
        }

        private Point after(EntryRun run) {
            GroupState state = group;
            if (!GroupState.isUnchangedBy(run)) {
                for (long index = run.firstIndex(); index <= run.lastIndex(); index++) {
                    long previousTerm = index == run.firstIndex() ? last.term() : run.term();
                    state = state.after(run, index, previousTerm).orElse(state);
                }
            }
            return new Point(run.lastPosition(), state);
        }
    }

    private record Part(Path directory, StoreInspection store, long from, long to) {}

    private final List<StoreInspection> opened = new ArrayList<>();
    private final List<Part> parts = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final @Nullable Long target;
    private final LogPosition backedUp;
    private final OptionalInt backedUpChecksum;
    private final ReplayedSkips skips;
    private final ReplayedVerdicts verdicts;
    private Point end;
    private long committed;
    private long highestTerm;
    private boolean isInArchive;

    /** @param lastChecksum that of the backup's last entry, if it is known */
    public Replay(Path backup, OptionalInt lastChecksum, @Nullable Long target) throws CommandFailure {
        this.target = target;
        this.backedUpChecksum = lastChecksum;
        try {
            GroupFile.verify(backup, "");
            end = Point.ofBackup(backup);
        } catch (IOException e) {
            throw new CommandFailure("the snapshot in " + backup + " cannot be used: " + reasonOf(e));
        }
        backedUp = end.last;
        skips = new ReplayedSkips(end);
        verdicts = new ReplayedVerdicts(end.last, target);
        committed = end.last.index();
        if (target != null && target < committed) {
            throw new CommandFailure("the backup already holds the entries up to " + committed + "; use an older one");
        }
    }

    /** Adds the logs of an archive's generations, which hold only committed entries. */
    public void continueWithArchive(List<Path> logs, List<String> notes) throws CommandFailure {
        warnings.addAll(notes);
        isInArchive = true;
        int used = 0;
        while (used < logs.size() && !hasReachedTarget()) {
            continueWith(logs.get(used++));
            committed = end.last.index();
        }
        for (Path later : logs.subList(used, logs.size())) {
            try {
                lookBeyond(later);
            } catch (CommandFailure | StorageException e) {
                warnings.add("the verdicts and skips in " + later + " are unknown: " + reasonOf(e));
                skips.onCorruptSource();
            }
        }
        isInArchive = false;
    }

    public long lastIndex() {
        return end.last.index();
    }

    public boolean hasReachedTarget() {
        return target != null && end.last.index() == target;
    }

    /** Learns the skips, the verdicts and the term from a later log of the same history. It need not join the entries. */
    public void lookBeyond(Path directory) throws CommandFailure {
        try (StoreInspection store = StoreInspection.of(directory)) {
            StoreReport report = store.overview(StoreInspection.Progress.NONE);
            Point known = newestSnapshot(directory, store, report);
            GroupState latest = known.advance(store, report.log().last().index()).group;
            requireSameHistory(directory, latest.history());
            if (holds(store, report.log(), end.last)) {
                requireSameEntries(directory, store, report.log());
            }
            highestTerm = Math.max(highestTerm, report.log().last().term());
            skips.addFrom(latest);
            verdicts.addFrom(store, report.log());
            if (!report.refusals().isEmpty()) {
                skips.onCorruptSource();
            }
        } catch (IOException e) {
            throw new CommandFailure("cannot read " + directory + ": " + reasonOf(e));
        }
    }

    /** Adds the entries of this directory that follow those found so far. */
    public void continueWith(Path directory) throws CommandFailure {
        try {
            if (Files.isDirectory(directory)
                    && new NioDisk(directory).list().stream().anyMatch(SharedNames::isStored)) {
                throw new CommandFailure(directory + " is a host's directory: " + NO_HOSTS);
            }
            StoreInspection store = StoreInspection.of(directory);
            opened.add(store);
            add(directory, store);
        } catch (IOException | StorageException e) {
            throw unusable("cannot read " + directory + ": " + reasonOf(e), "use another node's directory");
        }
    }

    private void add(Path directory, StoreInspection store) throws IOException, CommandFailure {
        LogPosition recorded = store.commitRecord().committed(); // first, because a running node moves on
        StoreReport report = store.overview(StoreInspection.Progress.NONE);
        StoreReport.Log log = report.log();
        long have = end.last.index();
        long last = log.last().index();
        requireContinuation(directory, report);
        Point known = newestSnapshot(directory, store, report);
        requireSameHistory(directory, known.advance(store, have).group.history());
        if (!holds(store, log, end.last)) {
            throw unusable(
                    "the entry " + have + " in " + directory + " is not of term " + end.last.term()
                            + ", so a later leader replaced that log",
                    "use another node's directory");
        }
        requireSameEntries(directory, store, log);
        committed =
                Math.max(committed, Math.max(known.last.index(), holds(store, log, recorded) ? recorded.index() : 0));
        highestTerm = Math.max(
                highestTerm,
                report.hardState().map(HardState::currentTerm).orElse(log.last().term()));
        skips.addFrom(known.advance(store, last).group);
        verdicts.addFrom(store, log);
        if (!report.refusals().isEmpty()) {
            skips.onCorruptSource();
        }
        long to = target == null ? last : Math.min(last, target);
        if (to > have) {
            parts.add(new Part(directory, store, have + 1, to));
            end = end.advance(store, to);
        }
        if (target == null && store.isInUse()) {
            warnings.add(directory + " is in use, so it may have later entries");
        }
        requireReachesSnapshots(directory, store, report, have, to);
    }

    /** The log must be intact as far as it is needed, and reach across the last entry so far. */
    private void requireContinuation(Path directory, StoreReport report) throws CommandFailure {
        StoreReport.Log log = report.log();
        long have = end.last.index();
        long last = log.last().index();
        if (!report.refusals().isEmpty() && (target == null || target > last)) {
            String problem = "the store in " + directory + " is corrupt: "
                    + reasonOf(report.refusals().getFirst());
            throw isInArchive
                    ? incompleteArchive(problem, Math.max(last, have))
                    : new CommandFailure(problem + "; use another node's directory"
                            + (last > have
                                    ? ", or give --to-index " + last + " to accept the loss of any later entries"
                                    : ""));
        }
        if (log.base().index() > have) {
            throw unusable(
                    "the entries " + (have + 1) + " to " + log.base().index() + " are missing: the log in " + directory
                            + " begins after them",
                    "use a newer backup, an archive or another node's directory");
        }
        if (last < have) {
            throw unusable(
                    "the log in " + directory + " ends at " + last + ", and so adds nothing to the entries up to "
                            + have,
                    "leave it out");
        }
    }

    /** A cluster whose disks were rolled back repeats indexes and terms, so every entry that both sides have is compared. */
    private void requireSameEntries(Path directory, StoreInspection store, StoreReport.Log log) throws CommandFailure {
        long first = log.base().index() + 1;
        long joint = backedUp.index();
        boolean differs =
                joint >= first && backedUpChecksum.stream().anyMatch(ours -> ours != checksum(store, joint, joint));
        for (Part part : parts) {
            long from = Math.max(first, part.from);
            differs |= from <= part.to && checksum(part.store, from, part.to) != checksum(store, from, part.to);
        }
        if (differs) {
            throw unusable(
                    directory
                            + " has other entries at the same indexes and terms, so the cluster's disks were rolled back in between",
                    "leave it out, or force its membership to keep its own entries");
        }
    }

    /** For one entry, this is the checksum of its run. */
    private static int checksum(StoreInspection store, long from, long to) {
        int[] sum = {0};
        store.entries(
                from, to, entry -> sum[0] = 31 * sum[0] + EntryRun.of(entry).checksum());
        return sum[0];
    }

    private CommandFailure unusable(String problem, String remedyForNode) {
        return isInArchive
                ? incompleteArchive(problem, lastIndex())
                : new CommandFailure(problem + "; " + remedyForNode);
    }

    /** The refusal of an archive whose entries are usable up to this index. */
    public static CommandFailure incompleteArchive(String problem, long intactIndex) {
        return new CommandFailure(problem + "; use another copy of the archive, or restore with --to-index "
                + intactIndex + " to accept the loss of any later entries");
    }

    /** What is wrong, without a store's remedy, which is meant for a running node. */
    public static String reasonOf(Exception failure) {
        return switch (failure) {
            case CorruptionException corruption -> corruption.finding();
            case IOException unreadable -> IoErrors.reasonOf(unreadable);
            default -> String.valueOf(failure.getMessage());
        };
    }

    /** A crash while the node installed a snapshot leaves its old log, whose end may have been replaced. */
    private void requireReachesSnapshots(Path directory, StoreInspection store, StoreReport report, long have, long to)
            throws CommandFailure {
        StoreReport.Log log = report.log();
        if (report.snapshots().stream()
                .map(StoreReport.Snapshot::last)
                .anyMatch(at -> at.index() > have && (target == null || at.index() <= to) && !holds(store, log, at))) {
            throw new CommandFailure(
                    "the log in " + directory + " does not reach that node's newest snapshot, so it lacks"
                            + " committed entries; use another node's directory, or give --to-index "
                            + Math.min(committed, log.last().index())
                            + " to accept their loss");
        }
    }

    private static boolean holds(StoreInspection store, StoreReport.Log log, LogPosition entry) {
        boolean[] found = {entry.equals(log.base())};
        if (entry.index() > log.base().index()) {
            store.runs(entry.index(), entry.index(), run -> found[0] = run.term() == entry.term());
        }
        return found[0];
    }

    /** The newest intact snapshot that the log continues. */
    private Point newestSnapshot(Path directory, StoreInspection store, StoreReport report)
            throws IOException, CommandFailure {
        for (StoreReport.Snapshot snapshot : report.snapshots()) {
            if (snapshot.info().isPresent() && holds(store, report.log(), snapshot.last())) {
                try (SnapshotSource source = store.openSnapshot(snapshot.last())) {
                    return Point.of(snapshot.last(), new SnapshotStreams.Input(source));
                } catch (IOException e) {
                    if (!(e.getCause() instanceof CorruptionException)) { // the overview checks only the header
                        throw e;
                    }
                }
            }
        }
        if (report.log().base().index() > 0) {
            throw unusable(
                    "no intact snapshot in " + directory + " shows which history its log belongs to",
                    "use another node's directory");
        }
        return new Point(LogPosition.ZERO, GroupState.BASELINE);
    }

    /** Equal positions prove equal logs only within one history. The other log may have been forced since. */
    private void requireSameHistory(Path directory, History theirs) throws CommandFailure {
        History ours = end.group.history();
        if (!ours.exists()) {
            throw new CommandFailure("the backup has no history id, so nothing shows that " + directory
                    + " continues it; use a backup from library level 2 or above");
        }
        boolean forkedLater = theirs.forkFrom(ours)
                .filter(shared -> shared.index() >= end.last.index())
                .isPresent();
        if (ours.id() != theirs.id() && !forkedLater) {
            throw new CommandFailure(directory + " belongs to the history " + theirs + ", and the backup to " + ours
                    + "; use a backup and a directory of the same cluster, with no restore between them");
        }
    }

    public void requireTarget() throws CommandFailure {
        if (target != null && end.last.index() < target) {
            throw new CommandFailure("the entries end at " + end.last.index() + ", before " + target);
        }
    }

    @Override
    public void forEachRun(Consumer<EntryRun> sink) {
        parts.forEach(part -> part.store.runs(part.from, part.to, sink));
    }

    @Override
    public long highestTerm() {
        return highestTerm;
    }

    @Override
    public Optional<LogEntry> entryAfter(LogEntry forced) {
        SortedMap<Long, String> failed = verdicts.failedLater();
        if (failed.isEmpty()) {
            return skips.recordAfter(end, forced);
        }
        // There is room for one entry, so the verdict also covers a skip from before level 8 whose record comes later.
        skips.upTo(end).stream()
                .filter(skip -> !end.group.skips().logged().contains(skip))
                .forEach(skip -> failed.put(skip.index(), Verdict.SKIPPED));
        return Optional.of(new LogEntry(
                new LogPosition(forced.index() + 1, forced.term()), EntryKind.SESSION, new Verdict(failed).encode()));
    }

    public List<String> summary() {
        List<String> lines = new ArrayList<>();
        parts.forEach(part -> lines.add("it applies the entries " + part.from + " to " + part.to + " from "
                + part.directory + " when it starts"));
        if (parts.isEmpty()) {
            lines.add("the replay adds no entry to the backup");
        }
        if (committed < end.last.index()) {
            lines.add("the entries " + (committed + 1) + " to " + end.last.index() + " are kept, though not known to be"
                    + " committed: they may hold acknowledged writes; --to-index " + committed + " leaves them out");
        }
        lines.addAll(skips.summary(end));
        lines.addAll(verdicts.summary());
        lines.addAll(allWarnings());
        return lines;
    }

    private List<String> allWarnings() {
        return Stream.of(skips.warnings(end), verdicts.warnings(end), warnings)
                .flatMap(List::stream)
                .toList();
    }

    public Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("lastIndex", end.last.index());
        json.put("committedIndex", Math.min(committed, end.last.index()));
        json.put(
                "skippedIndexes",
                skips.upTo(end).stream().map(LogPosition::index).toList());
        json.put("failedIndexes", verdicts.indexes());
        json.put("warnings", allWarnings());
        return json;
    }

    @Override
    public void close() {
        opened.forEach(StoreInspection::close);
    }
}
