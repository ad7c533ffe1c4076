package io.balsa.raft.compatibility.archive;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.remote.RaftEndpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** The program that writes archives on a release's jars. Each kind has a directory, with its answers in a file beside it. */
public final class ArchiveWriter {

    private final Path root;

    private ArchiveWriter(Path root) {
        this.root = root;
    }

    /** Takes {@code write} or {@code continue}, a directory and the kinds. It halts with its servers running, as if it were killed. */
    public static void main(String[] args) {
        try {
            ArchiveWriter writer = new ArchiveWriter(Path.of(args[1]));
            for (String kind : List.of(args).subList(2, args.length)) {
                switch (args[0]) {
                    case "write" -> writer.write(ArchiveKind.valueOf(kind));
                    case "continue" -> writer.sendSequel(ArchiveKind.valueOf(kind));
                    default -> throw new IllegalArgumentException(args[0]);
                }
            }
            Runtime.getRuntime().halt(0);
        } catch (IOException | ReflectiveOperationException | RuntimeException | AssertionError | LinkageError e) {
            LoggerFactory.getLogger(ArchiveWriter.class).error("Failed", e);
            Runtime.getRuntime().halt(1);
        }
    }

    static Path answersOf(Path root, ArchiveKind kind) {
        return root.resolve(kind.fileName() + ".answers");
    }

    /** Leaves a round behind a clean stop, one before the snapshot and one after it. */
    private void write(ArchiveKind kind) throws IOException, ReflectiveOperationException {
        Path directory = Files.createDirectories(root.resolve(kind.fileName()));
        if (kind == ArchiveKind.RESTORED_NODE) {
            restoreNewCluster(kind, directory);
        }
        int latest =
                Levels.class.getField("LATEST_LIBRARY").getInt(null); // the compiler would inline this build's constant
        try (ArchiveCluster cluster = ArchiveCluster.start(kind, directory)) {
            Workload workload = new Workload(cluster, directory);
            workload.activate(latest);
            workload.sendRoundInSessions();
        }
        ArchiveCluster cluster = ArchiveCluster.start(kind, directory);
        Workload workload = new Workload(cluster, directory);
        workload.sendRound();
        if (kind != ArchiveKind.RESTORED_NODE) {
            takeSnapshots(cluster);
        }
        if (kind == ArchiveKind.SQLITE_NODE) {
            cluster.onLeader(0, leader -> leader.features().activate(new Levels(latest, 2)));
        }
        workload.sendRoundInSessions();
        workload.sendTail();
        if (kind == ArchiveKind.DEADLINES) {
            backUp(cluster);
            writeAnswers(ArchiveKind.BACKUP, workload.levels(), workload.states());
        }
        writeAnswers(kind, workload.levels(), workload.answers());
    }

    private void sendSequel(ArchiveKind kind) throws IOException {
        Path directory = root.resolve(kind.fileName());
        Workload workload = new Workload(ArchiveCluster.start(kind, directory), directory);
        workload.sendSequel();
        writeAnswers(kind, List.of(), workload.answers());
        if (kind == ArchiveKind.DEADLINES) {
            writeAnswers(ArchiveKind.BACKUP, List.of(), workload.states());
        }
    }

    private static void takeSnapshots(ArchiveCluster cluster) {
        for (int group : cluster.kind().groups()) {
            long index = cluster.onLeader(group, RaftNode::readIndex);
            for (ArchiveCluster.Replica replica : cluster.replicas(group)) {
                if (replica.application().takesSnapshots()) {
                    ArchiveCluster.get(replica.node().awaitApplied(index));
                    ArchiveCluster.get(replica.node().snapshots().trigger());
                }
            }
        }
        if (cluster.kind() == ArchiveKind.WITNESS) {
            RaftNode witness = cluster.node(cluster.kind().servers(), 0);
            ArchiveCluster.await(() -> witness.snapshots().latest().isPresent());
        }
    }

    private void backUp(ArchiveCluster cluster) {
        Path backup = root.resolve(ArchiveKind.BACKUP.fileName()).resolve(Archive.BACKUP);
        try (RaftEndpoint endpoint = RaftEndpoint.builder(cluster.host())
                .listen("127.0.0.1:0")
                .admin()
                .start()) {
            balsa("backup", backup.toString(), "--all-groups", "--cluster=" + endpoint.uri());
        }
    }

    private void restoreNewCluster(ArchiveKind kind, Path directory) {
        Path lost = root.resolve("lost");
        Path backup = lost.resolve(Archive.BACKUP);
        try (ArchiveCluster cluster = ArchiveCluster.start(kind, lost)) {
            long index = cluster.onLeader(0, RaftNode::readIndex);
            cluster.onLeader(0, leader -> leader.snapshots().backup(index, backup));
        }
        balsa(
                "restore",
                backup.toString(),
                "--id=1",
                "--data=" + ArchiveCluster.storeOf(directory, 1),
                "--address=" + ArchiveCluster.addressOf(1));
    }

    private static void balsa(String... arguments) {
        int exitCode = BalsaMain.commandLine().execute(arguments);
        if (exitCode != 0) {
            throw new AssertionError("balsa " + arguments[0] + " exited with " + exitCode);
        }
    }

    private void writeAnswers(ArchiveKind kind, List<String> levels, List<String> answers) throws IOException {
        Files.write(
                answersOf(root, kind),
                Stream.concat(levels.stream(), answers.stream()).toList());
    }
}
