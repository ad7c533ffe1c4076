package io.balsa.raft.internal.node;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.snapshot.ExportSink;
import io.balsa.raft.internal.runtime.snapshot.SnapshotAgent;
import io.balsa.raft.internal.runtime.snapshot.SnapshotContent;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.internal.runtime.state.Quarantine;
import io.balsa.raft.internal.runtime.state.ReplicatedState;
import io.balsa.raft.internal.runtime.state.ResultHashes;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.FileManifest;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.List;

/** The snapshot of a new history that has applied only its first no-op, with given files as the state machine's data (ADR 93). */
public final class InitialSnapshot {

    private static final LogPosition FIRST = new LogPosition(1, 1);

    /**
     * A membership that contains no real node. A store that starts from this snapshot can therefore lead only after an
     * operator has forced its membership, which forks the history.
     */
    private static final Membership PLACEHOLDER =
            Membership.ofVoters(List.of(Member.of(Integer.MAX_VALUE, "imported")));

    /** Observes the export, and throws to cancel it. */
    @FunctionalInterface
    public interface Progress {
        void report(int percent) throws IOException;
    }

    private final Progress progress;
    private long blocks;
    private long steps;

    private InitialSnapshot(Progress progress) {
        this.progress = progress;
    }

    /** Writes and syncs a new file in the format of a backup. */
    public static ExportedSnapshot export(
            String cluster, Levels levels, List<SnapshotFile> data, Path target, Progress progress) throws IOException {
        List<SnapshotFile> files = SnapshotContent.files(libraryState(levels), () -> data, () -> {});
        InitialSnapshot export = new InitialSnapshot(progress);
        export.countBlocks(files);
        try (ExportSink sink =
                new ExportSink(cluster, new SnapshotAgent.Label(FIRST, 0, PLACEHOLDER), target, () -> false)) {
            FileManifest.writeStream(files, sink::write, export::step);
            return new ExportedSnapshot(cluster, sink.commit());
        } catch (StorageException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Applies a real bootstrap entry, so that levels, history id and result hash begin as in any other cluster. */
    private static List<SnapshotContent.Captured> libraryState(Levels levels) {
        History history = History.of(new SecureRandom().nextLong() | 1); // never 0, which means no history
        GroupState group = new GroupState(levels, history, /* confirmed= */ true, Collections.emptySortedMap());
        ReplicatedState state = new ReplicatedState(
                new Application(_ -> new byte[0]), // never called: the only entry is a no-op
                new ResultHashes(/* interval= */ 1, new Quarantine(/* firstLife= */ 0), _ -> {}),
                new SupportedLevels(levels.library(), /* minApplication= */ 1, levels.application()),
                SessionLimits.STANDARD);
        var _ = state.apply(EntryRun.of(new LogEntry(FIRST, EntryKind.NO_OP, group.encode())), FIRST.index());
        return state.capture();
    }

    private void countBlocks(List<SnapshotFile> files) throws IOException {
        for (SnapshotFile file : files) {
            long bytes =
                    file.linkSource().isPresent() ? Files.size(file.linkSource().get()) : 0;
            blocks += bytes / FileManifest.BLOCK_BYTES + 1;
        }
    }

    private void step() throws IOException {
        progress.report((int) Math.min(99, 50 * steps++ / blocks)); // each block is read twice
    }
}
