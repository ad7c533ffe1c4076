package io.balsa.raft.cli.backup;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.cli.common.GroupProgress;
import io.balsa.raft.cli.common.Output;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.OfflineStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** One run of {@code balsa restore --all-groups}. It verifies the whole backup before it touches the store. */
public final class ClusterRestore {

    private static final String REMEDY = "to restore the intact groups anyway, add --allow-incomplete";

    private final BackupDirectory backup;
    private final Tolerance tolerance;
    private final Output output;
    private final SortedMap<Integer, SnapshotInfo> intact = new TreeMap<>();
    private final SortedSet<Integer> corrupt = new TreeSet<>();
    private boolean complete = true;

    /** What to do with a backup that is incomplete or corrupt. */
    public enum Tolerance {
        REFUSE,
        RESTORE_INTACT_GROUPS
    }

    public ClusterRestore(Path backup, Tolerance tolerance, Output output) throws CommandFailure {
        if (!Files.isDirectory(backup)) {
            throw new CommandFailure(ExitCode.USAGE, backup + " is not a directory, which --all-groups needs");
        }
        this.backup = new BackupDirectory(backup);
        this.tolerance = tolerance;
        this.output = output;
    }

    /**
     * Restores all groups with {@code self} as their only member.
     *
     * @param cluster the cluster that the backup must come from; empty to accept any cluster
     */
    public void run(Path data, Member self, Optional<String> cluster) throws CommandFailure {
        try {
            Optional<Manifest> manifest = readManifest();
            Origin origin = manifest.isPresent() ? manifest.get().origin() : originWithoutManifest();
            if (cluster.isPresent() && !cluster.get().equals(origin.cluster())) {
                throw new CommandFailure(
                        "the backup comes from cluster '" + origin.cluster() + "', not from '" + cluster.get() + "'");
            }
            verify(origin, manifest);
            long storeId = new SecureRandom().nextLong(1, Long.MAX_VALUE);
            String name = origin.ofHosts()
                    ? origin.cluster()
                    : GroupFile.read(backup.file(0)).header().cluster();
            NodeIdentity identity = new NodeIdentity(name, self.id(), storeId);
            OfflineStore store = OfflineStore.on(new NioDisk(data));
            if (origin.ofHosts()) {
                restoreHost(store, identity, self);
            } else {
                restoreNode(store, identity, self);
            }
            report(origin, identity);
        } catch (IOException e) {
            throw new CommandFailure("cannot read the backup in " + backup + ": " + e);
        }
    }

    private Optional<Manifest> readManifest() throws CommandFailure {
        if (!Files.exists(backup.manifest())) {
            return Optional.empty();
        }
        try {
            Manifest manifest = Manifest.read(backup.manifest());
            if (!manifest.withoutHosts().isEmpty()) {
                output.warn("the backup was taken without hosts " + manifest.withoutHosts()
                        + ", so it lacks any group that only they knew");
            }
            return Optional.of(manifest);
        } catch (IOException e) {
            tolerate("cannot use " + backup.manifest() + ": " + e.getMessage());
            return Optional.empty();
        }
    }

    /** A corrupt manifest usually still has its first line. */
    private Origin originWithoutManifest() throws CommandFailure {
        if (Files.exists(backup.manifest())) {
            return BackupDirectory.readOrigin(backup.manifest());
        }
        Origin origin = backup.readMarker()
                .orElseThrow(() -> new CommandFailure(backup + " holds no backup of all groups: it has no manifest"));
        tolerate("the backup in " + backup + " is incomplete, and may lack any number of groups");
        return origin;
    }

    private void tolerate(String defect) throws CommandFailure {
        if (tolerance == Tolerance.REFUSE) {
            throw new CommandFailure(defect + "; nothing was restored; " + REMEDY);
        }
        complete = false;
        output.warn(defect);
    }

    private void verify(Origin origin, Optional<Manifest> manifest) throws IOException, CommandFailure {
        Set<Integer> groups = new TreeSet<>();
        if (manifest.isPresent()) {
            groups.addAll(manifest.get().groups().keySet());
        } else {
            backup.forEachGroup(groups::add);
        }
        GroupProgress progress = output.progress("verifying");
        progress.expect(groups.size());
        for (int group : groups) {
            try {
                SnapshotInfo info = GroupFile.verify(backup.file(group), origin.nameOf(group));
                if (manifest.isPresent()
                        && !Manifest.Entry.of(info)
                                .equals(manifest.get().groups().get(group))) {
                    throw new IOException("it is not the file that the manifest lists");
                }
                intact.put(group, info);
            } catch (IOException e) {
                corrupt.add(group);
                output.warn("cannot use " + backup.file(group) + ": " + e.getMessage());
            }
            progress.advance();
        }
        progress.finish();
        if (intact.isEmpty()) {
            throw new CommandFailure("the backup in " + backup + " has no intact group");
        }
        if (!corrupt.isEmpty()) {
            tolerate("the backup has no intact file for " + Output.groups(corrupt.size()));
        }
    }

    private void restoreHost(OfflineStore store, NodeIdentity identity, Member self) {
        GroupProgress progress = output.progress("restoring");
        List<Integer> order = List.copyOf(intact.keySet());
        progress.expect(order.size());
        store.restoreGroups(identity, self.address(), intact, group -> {
            progress.reach(Collections.binarySearch(order, group));
            return GroupFile.openContents(backup.file(group));
        });
        progress.reach(order.size());
        progress.finish();
    }

    private void restoreNode(OfflineStore store, NodeIdentity identity, Member self) throws IOException {
        try (InputStream contents = GroupFile.openContents(backup.file(0))) {
            store.replay(
                    identity,
                    self.address(),
                    Objects.requireNonNull(intact.get(0)),
                    contents,
                    OfflineStore.LaterEntries.NONE);
        }
    }

    private void report(Origin origin, NodeIdentity identity) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("cluster", identity.cluster());
        json.put("started", origin.started().toString());
        json.put("complete", complete);
        json.put("groups", intact.size());
        json.put("corrupt", corrupt);
        List<String> lines = new ArrayList<>();
        lines.add("restored " + Output.groups(intact.size()) + " of cluster '" + identity.cluster() + "', with node "
                + identity.node().value() + " as the only member"
                + (complete ? "" : "; the backup was INCOMPLETE"));
        lines.add((complete ? "" : "for these groups, ") + origin.guarantee());
        lines.addAll(advice(origin.ofHosts()));
        output.print(json, lines);
    }

    /** What every restore tells the operator. */
    public static List<String> advice(boolean hosted) {
        return List.of(
                "this makes a new " + (hosted ? "group" : "cluster")
                        + " of one voter: restore on no other server, or each will accept writes of its own",
                "if the old one still has a quorum and you do not mean to roll it back, discard what was restored, and let this server join it empty",
                "its term is far higher, and follows this machine's clock: if it leads, a system that fences by term refuses the old one until you reset that system",
                hosted
                        ? "otherwise start this host and the others, those without replicas of the restored groups; then run 'host spread'"
                        : "otherwise stop the old servers, start this server, then 'add' the others with empty directories");
    }
}
