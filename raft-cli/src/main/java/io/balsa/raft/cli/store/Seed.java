package io.balsa.raft.cli.store;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.OfflineStore;
import io.balsa.raft.storage.file.StoreInspection;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;

/** Initializes a new store from an exported snapshot. */
final class Seed {

    private Seed() {}

    /** Writes the new store, as {@link OfflineStore#seed} does. */
    interface Target {
        void seed(NodeIdentity identity, SnapshotInfo snapshot, InputStream contents);
    }

    /**
     * Creates a store in an empty directory from the snapshot in {@code file}.
     *
     * @param cluster the cluster that the snapshot must come from; empty to accept any cluster
     * @param node the node that will own the store
     * @return the snapshot's metadata
     * @throws CommandFailure if the file cannot be read, or comes from another cluster
     * @throws io.balsa.raft.storage.StorageException if there is a store already, or the file is damaged
     */
    static ExportedSnapshot createStore(
            Optional<String> cluster, NodeId node, Path file, Target store, StoreInspection.Progress progress)
            throws CommandFailure {
        ClusterChooser sameCluster = exported -> {
            if (cluster.isPresent() && !exported.cluster().equals(cluster.get())) {
                throw new CommandFailure("the snapshot in " + file + " comes from cluster '" + exported.cluster()
                        + "', not from '" + cluster.get() + "'");
            }
            return exported.cluster();
        };
        return createStore(sameCluster, node, file, store, progress);
    }

    /** Chooses the cluster of the new store, or refuses the snapshot. */
    interface ClusterChooser {
        String clusterOf(ExportedSnapshot exported) throws CommandFailure;
    }

    static ExportedSnapshot createStore(
            ClusterChooser chooser, NodeId node, Path file, Target store, StoreInspection.Progress progress)
            throws CommandFailure {
        try (InputStream in =
                new BufferedInputStream(new Reporting(Files.size(file), Files.newInputStream(file), progress))) {
            ExportedSnapshot exported = ExportedSnapshot.read(in);

            long storeId = new SecureRandom().nextLong(1, Long.MAX_VALUE);
            store.seed(new NodeIdentity(chooser.clusterOf(exported), node, storeId), exported.info(), in);
            return exported;
        } catch (IOException e) {
            String reason = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
            throw new CommandFailure("the snapshot in " + file + " cannot be used: " + reason);
        }
    }

    /** Counts bulk reads, the only kind that a BufferedInputStream makes. */
    private static final class Reporting extends FilterInputStream {

        private final long totalBytes;
        private final StoreInspection.Progress progress;
        private long bytes;

        Reporting(long totalBytes, InputStream in, StoreInspection.Progress progress) {
            super(in);
            this.totalBytes = totalBytes;
            this.progress = progress;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int count = super.read(buffer, offset, length);
            if (count > 0) {
                bytes += count;
                progress.read(bytes, totalBytes);
            }
            return count;
        }
    }
}
