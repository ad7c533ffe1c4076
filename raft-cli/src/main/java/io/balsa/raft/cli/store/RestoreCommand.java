package io.balsa.raft.cli.store;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.cli.archive.RecoveryPoint;
import io.balsa.raft.cli.backup.ClusterRestore;
import io.balsa.raft.cli.backup.ClusterRestore.Tolerance;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.replay.Replay;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.OfflineStore.LaterEntries;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code balsa restore}: seeds a store from a backup and makes its node the only member. */
@Command(
        name = "restore",
        description = {
            "Creates the first server of a new cluster from a backup. Run it for one server only; start that"
                    + " server, then 'add' the others with empty directories.",
            "With --group, finish an interrupted restore by repeating it, or with" + " 'force-membership --group'."
        })
public final class RestoreCommand extends LogSnapshotCommand.Seeding {

    @Option(names = "--address", required = true, paramLabel = "URL", description = "Peer address of the new server.")
    private String address = "";

    @Option(
            names = "--all-groups",
            description = "FILE is a directory from 'backup --all-groups'. Restore all its groups onto this one host;"
                    + " 'host spread' then replicates them. If it is interrupted, repeat it.")
    private boolean allGroups;

    @Option(
            names = "--allow-incomplete",
            description = "With --all-groups: restore the intact groups of an incomplete or corrupt backup.")
    private boolean allowIncomplete;

    @Option(
            names = "--replay",
            paramLabel = "DIR",
            description = "Add the later entries from the data directory of any node of the old cluster, a witness"
                    + " included. If it is interrupted, repeat it.")
    private @Nullable Path survivor;

    @Option(names = "--to-index", paramLabel = "INDEX", description = "Replay up to and including this entry.")
    private @Nullable Long toIndex;

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            converter = ZonedTime.class,
            description = "If FILE is an archive: restore it as of this time, such as 2027-01-05T10:15:00Z.")
    private @Nullable OffsetDateTime toTime;

    static final class ZonedTime implements ITypeConverter<OffsetDateTime> {
        private static final DateTimeFormatter FORMS = new DateTimeFormatterBuilder()
                .parseCaseInsensitive()
                .append(DateTimeFormatter.ISO_LOCAL_DATE)
                .appendPattern("['T'][ ]")
                .append(DateTimeFormatter.ISO_LOCAL_TIME)
                .appendPattern("[ ]")
                .parseLenient() // with or without minutes and a colon
                .appendOffset("+HH", "Z")
                .toFormatter(Locale.ROOT)
                .withResolverStyle(ResolverStyle.STRICT);

        @Override
        public OffsetDateTime convert(String text) {
            try {
                return OffsetDateTime.parse(text, FORMS);
            } catch (DateTimeParseException _) {
                throw new TypeConversionException(
                        "write a date, a time and a zone, such as 2027-01-05T10:15:00Z or '2027-01-05 11:15:00+0100'");
            }
        }
    }

    @Override
    public Integer call() throws CommandFailure {
        Member self = SoleMember.of(id, address);
        if (toTime != null && (toIndex != null || !RecoveryPoint.isArchive(file))) {
            throw new CommandFailure(ExitCode.USAGE, "--to-time needs an archive, and excludes --to-index");
        } else if (RecoveryPoint.isArchive(file)) {
            replay(self, RecoveryPoint.in(file, toIndex, toTime == null ? null : toTime.toInstant()));
        } else if (survivor != null) {
            replay(self, RecoveryPoint.ofBackup(file, toIndex));
        } else if (toIndex != null) {
            throw new CommandFailure(ExitCode.USAGE, "--to-index needs --replay or an archive");
        } else if (allGroups) {
            restoreAll(self);
        } else if (allowIncomplete) {
            throw new CommandFailure(ExitCode.USAGE, "--allow-incomplete needs --all-groups");
        } else if (Files.isDirectory(file)) {
            throw new CommandFailure(
                    ExitCode.USAGE, file + " is a directory; to restore all its groups, add --all-groups");
        } else if (group.id().isPresent()) {
            restoreGroup(Membership.ofVoters(List.of(self)));
        } else {
            print(restoreNode(self, LaterEntries.NONE), ClusterRestore.advice(false));
        }
        return ExitCode.OK;
    }

    private void restoreAll(Member self) throws CommandFailure {
        if (group.id().isPresent()) {
            throw new CommandFailure(ExitCode.USAGE, "give either --group or --all-groups");
        }
        requireDirectory();
        Tolerance tolerance = allowIncomplete ? Tolerance.RESTORE_INTACT_GROUPS : Tolerance.REFUSE;
        new ClusterRestore(file, tolerance, output()).run(data, self, Optional.ofNullable(cluster));
    }

    /** Restores the backup and the entries after it, from an archive and then from the survivor. */
    private void replay(Member self, RecoveryPoint point) throws CommandFailure {
        if (allGroups || allowIncomplete || group.id().isPresent()) {
            throw new CommandFailure(ExitCode.USAGE, Replay.NO_HOSTS);
        }
        file = point.backup();
        requireFile();
        if (survivor != null
                && survivor.toAbsolutePath()
                        .normalize()
                        .equals(data.toAbsolutePath().normalize())) {
            throw new CommandFailure(
                    ExitCode.USAGE, "the replay reads " + survivor + "; restore into another directory");
        }
        try (Replay replay = new Replay(file, point.lastChecksum(), point.index())) {
            replay.continueWithArchive(point.logs(), point.notes());
            if (survivor != null && !point.logs().isEmpty() && replay.hasReachedTarget()) {
                replay.lookBeyond(survivor);
            } else if (survivor != null) {
                replay.continueWith(survivor);
            }
            replay.requireTarget();
            point.requireComplete(replay.lastIndex());
            ExportedSnapshot backup = restoreNode(self, replay);
            List<String> lines = new ArrayList<>(replay.summary());
            lines.addAll(ClusterRestore.advice(false));
            print(backup, lines, Map.of("replay", replay.json()));
        }
    }

    private ExportedSnapshot restoreNode(Member self, LaterEntries entries) throws CommandFailure {
        return seed((identity, snapshot, contents) ->
                group.store(data).replay(identity, self.address(), snapshot, contents, entries));
    }

    private void restoreGroup(Membership alone) throws CommandFailure {
        ExportedSnapshot backup = seed();
        try {
            group.store(data).forceMembership(alone);
        } catch (StorageException e) {
            throw new CommandFailure(
                    e.getMessage() + "; the restore is incomplete: finish it with force-membership --group");
        }
        print(backup, ClusterRestore.advice(true));
    }
}
