package io.balsa.raft.cli.store;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.cli.backup.ClusterBackup;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.common.Output;
import io.balsa.raft.cli.common.ProgressOption;
import io.balsa.raft.cli.common.Subcommand;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.shared.io.FileAccess;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.file.StoreInspection;
import io.balsa.raft.storage.file.StoreReport;
import io.balsa.raft.text.DataPath;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa log snapshot}: offline snapshot export, import and inspection. */
@Command(
        name = "snapshot",
        description = "Exports a snapshot from a store, creates a store from one, or shows its tables.",
        subcommands = {
            LogSnapshotCommand.Export.class,
            LogSnapshotCommand.Import.class,
            TableCommands.Tables.class,
            TableCommands.Rows.class
        })
final class LogSnapshotCommand extends Subcommand {

    private static final int PIECE_BYTES = 256 * 1024;

    @Override
    public Integer call() {
        throw usageError("a command is missing: export, import, tables or rows");
    }

    private static Map<String, @Nullable Object> json(String cluster, SnapshotInfo info) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("cluster", cluster);
        json.put("index", info.index());
        json.put("term", info.last().term());
        json.put("bytes", info.sizeBytes());
        return json;
    }

    private static String sentence(SnapshotInfo info) {
        return "snapshot up to index " + info.index() + " of term "
                + info.last().term() + ", " + info.sizeBytes() + " bytes";
    }

    /** The snapshot at this index, or else the newest. */
    static LogPosition choose(StoreInspection store, @Nullable Long index) throws CommandFailure {
        if (store.identity().witness()) {
            throw new CommandFailure("the store belongs to a witness, which has no state; use a full replica's store");
        }
        return store.snapshots().stream()
                .filter(last -> index == null || last.index() == index)
                .findFirst()
                .orElseThrow(() -> new CommandFailure("the store has no such snapshot; available: "
                        + store.snapshots().stream()
                                .map(last -> "index " + last.index())
                                .toList()));
    }

    /** {@code balsa log snapshot export}. */
    @Command(
            name = "export",
            description = "Copies a snapshot to a new file, as a backup or for 'log snapshot import'."
                    + " The file lacks the log entries after the snapshot. The server may be running.")
    static final class Export extends LogCommand.InspectionCommand {

        private static final String REMEDY = "to get every write, run 'backup' against the running cluster; if the"
                + " quorum is lost, keep this directory, run 'force-membership' on it and start its server first";

        @Parameters(paramLabel = "FILE", description = "The new file.")
        private Path file = Path.of("");

        @Option(names = "--index", paramLabel = "INDEX", description = "Snapshot index (default: the newest).")
        private @Nullable Long index;

        @Override
        int inspect(StoreInspection store) throws CommandFailure {
            if (Files.exists(file)) {
                throw new CommandFailure(ExitCode.USAGE, "the file " + file + " already exists");
            }
            LogPosition wanted = choose(store, index);
            String cluster = store.identity().cluster();
            try (SnapshotSource source = store.openSnapshot(wanted)) {
                save(new ExportedSnapshot(cluster, source.info()), source);
                Map<String, @Nullable Object> json = json(cluster, source.info());
                json.put("lastIndex", warnOfMissingWrites(store, source.info()).orElse(null));
                output().print(json, sentence(source.info()) + ", in " + file);
            }
            return ExitCode.OK;
        }

        /** Returns the log's last index, if the whole log is readable. An unreadable log does not spoil the snapshot. */
        private Optional<Long> warnOfMissingWrites(StoreInspection store, SnapshotInfo info) {
            StoreReport report;
            try {
                report = store.overview(progress());
            } catch (StorageException e) {
                warn("warning: the file may lack later log entries: " + e.getMessage());
                return Optional.empty();
            }
            long lastIndex = report.log().last().index();
            if (lastIndex > info.index()) {
                warn("warning: the file " + ClusterBackup.lacks(lastIndex, info.index()) + "; " + REMEDY);
            }
            Membership latest = report.log()
                    .membership()
                    .filter(logged -> logged.entry().index() > info.index())
                    .map(StoreReport.LoggedMembership::membership)
                    .orElse(info.membership());
            if (!latest.contains(report.identity().node())) {
                warn("warning: node " + report.identity().node().value()
                        + " is not a member, so its state may be outdated");
            }
            if (!report.refusals().isEmpty()) {
                warn("warning: the store is corrupt, so the file may lack unreadable log entries; run 'log verify'");
                return Optional.empty();
            }
            return Optional.of(lastIndex);
        }

        /** Writes to a {@code .part} file first, so that an incomplete export never has the final name. */
        private void save(ExportedSnapshot head, SnapshotSource source) throws CommandFailure {
            Path part = file.resolveSibling(file.getFileName() + ".part");
            try {
                boolean whole = false;
                try (FileChannel out = FileAccess.PRIVATE.open(
                        part,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
                    copy(head, source, Channels.newOutputStream(out));
                    out.force(true);
                    whole = true;
                } finally {
                    if (!whole) {
                        Files.deleteIfExists(part);
                    }
                }
                Files.move(part, file);
            } catch (IOException e) {
                throw new CommandFailure("the file " + file + " cannot be written: " + reasonOf(e));
            }
        }

        private void copy(ExportedSnapshot head, SnapshotSource source, OutputStream out) throws IOException {
            out.write(head.header());
            StoreInspection.Progress progress = progress();
            ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
            long size = source.info().sizeBytes();
            long next = 0;
            while (next < size) {
                next += source.read(next, piece.clear());
                out.write(piece.array(), 0, piece.position());
                progress.read(next, size);
            }
        }
    }

    static String reasonOf(IOException e) {
        return e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
    }

    /** {@code balsa log snapshot import}. */
    @Command(
            name = "import",
            description = "Creates a store from an exported snapshot. The server must have an id never used in its"
                    + " cluster, or be the only member of a new cluster.")
    static final class Import extends Seeding {

        @Override
        public Integer call() throws CommandFailure {
            print(seed(), List.of());
            return ExitCode.OK;
        }
    }

    /** Base class of the commands that create a store from an exported snapshot. */
    abstract static class Seeding extends Subcommand {

        @Option(
                names = "--data",
                required = true,
                paramLabel = "DIR",
                description =
                        "Directory of the new store; must be empty or absent. With --group it may be a stopped host's.")
        Path data = Path.of("");

        @Option(names = "--id", required = true, paramLabel = "N", description = "Node id of the new server.")
        long id;

        @Option(
                names = "--cluster-name",
                paramLabel = "NAME",
                description =
                        "Require a snapshot of this cluster (default: any). With --group, required: the host's cluster.")
        @Nullable
        String cluster;

        @Parameters(paramLabel = "FILE", description = "The exported snapshot. 'restore' also takes an archive.")
        Path file = Path.of("");

        @Option(names = "--json", description = "Print JSON.")
        private boolean json;

        @Mixin
        final StoredGroupOption group = new StoredGroupOption();

        @Mixin
        private final ProgressOption progress = new ProgressOption();

        final Output output() {
            return new Output(spec, json, progress);
        }

        final void requireDirectory() throws CommandFailure {
            DataPath.check("--data", data);
            if (Files.exists(data) && !Files.isDirectory(data)) {
                throw new CommandFailure(ExitCode.USAGE, data + " is not a directory");
            }
        }

        final void requireFile() throws CommandFailure {
            if (!Files.isRegularFile(file)) {
                throw new CommandFailure(ExitCode.USAGE, "there is no file " + file);
            }
        }

        final ExportedSnapshot seed() throws CommandFailure {
            return seed((identity, snapshot, contents) -> group.store(data).seed(identity, snapshot, contents));
        }

        final ExportedSnapshot seed(Seed.Target store) throws CommandFailure {
            requireFile();
            requireDirectory();
            if (group.id().isPresent()) {
                if (cluster == null) {
                    throw new CommandFailure(
                            ExitCode.USAGE, "--group needs --cluster-name, the name of the host's cluster");
                }
                String hostCluster = cluster;
                ExportedSnapshot source =
                        Seed.createStore(_ -> hostCluster, NodeId.of(id), file, store, progress.start(spec));
                return new ExportedSnapshot(
                        NodeIdentity.groupName(hostCluster, group.id().get()), source.info());
            }
            return Seed.createStore(Optional.ofNullable(cluster), NodeId.of(id), file, store, progress.start(spec));
        }

        final void print(ExportedSnapshot planted, List<String> advice) {
            print(planted, advice, Map.of());
        }

        final void print(ExportedSnapshot planted, List<String> advice, Map<String, Object> moreFields) {
            Map<String, @Nullable Object> fields = json(planted.cluster(), planted.info());
            fields.putAll(moreFields);
            List<String> lines = new ArrayList<>(advice);
            lines.add(
                    0,
                    "node " + id + " of cluster '" + planted.cluster() + "' starts from the "
                            + sentence(planted.info()));
            output().print(fields, lines);
        }
    }
}
