package io.balsa.raft.storage.file;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.directory.FileNames;
import io.balsa.raft.storage.file.directory.IdentityFile;
import io.balsa.raft.storage.file.directory.Settings;
import io.balsa.raft.storage.file.shared.GroupStorage;
import io.balsa.raft.storage.file.shared.SharedOpening;
import io.balsa.raft.storage.file.shared.SharedStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Implements {@link OfflineStore#restoreGroups}, opening the store only once for all groups. Each group is restored in
 * two steps: its snapshot is stored, and then a <em>forced membership</em> is appended, which makes this host the only
 * voter without consulting a quorum. A call that is repeated after a crash finds out from the store which steps remain.
 */
final class HostRestore {

    private final Disk disk;
    private final NodeIdentity host;
    private final Membership soleVoter;
    private final SortedMap<Integer, SnapshotInfo> snapshots;
    private final ForkTerms terms;

    HostRestore(
            Disk disk, NodeIdentity host, Member self, SortedMap<Integer, SnapshotInfo> snapshots, ForkTerms terms) {
        this.disk = disk;
        this.host = host;
        this.soleVoter = Membership.ofVoters(List.of(self));
        this.snapshots = snapshots;
        this.terms = terms;
    }

    void run(OfflineStore.GroupContents contents) throws IOException {
        Settings settings = FileStorage.builder(disk).repairFromPeers(false).settings();
        try (SharedStore store = SharedOpening.openToRestore(disk, settings, host)) {
            int restored = countRestored(store);
            if (disk.list().contains(FileNames.IDENTITY)) {
                if (restored < snapshots.size()) {
                    throw conflictingStore("it lacks some of these groups");
                }
                return;
            }
            for (Map.Entry<Integer, SnapshotInfo> group : snapshots.entrySet()) {
                restore(store, group.getKey(), group.getValue(), contents);
            }
            disk.rename(FileNames.RESTORING, FileNames.IDENTITY);
            store.context.watch().expectIdentityIn(FileNames.IDENTITY);
            disk.syncDirectory();
        }
    }

    /**
     * Counts the groups that are fully restored. Throws if the store holds data that this restore would not have
     * written.
     */
    private int countRestored(SharedStore store) {
        int restored = 0;
        for (int group : store.catalog.groups(_ -> true)) {
            SnapshotInfo snapshot = snapshots.get(group);
            if (snapshot == null || !store.catalog.entry(group).isLive()) {
                throw conflictingStore("it has or had a group " + group);
            }
            try (Storage storage = new GroupStorage(store, group)) {
                StoredState state = open(store, storage, group);
                boolean forced = hasForcedMembership(state, snapshot);
                if (!state.snapshot().equals(Optional.of(snapshot))
                        || state.hardState().votedFor().isPresent()
                        || !(forced || state.last().equals(snapshot.last()))) {
                    throw conflictingStore(
                            "its group " + group + " has been used, or has a different snapshot or address");
                }
                restored += forced ? 1 : 0;
            }
        }
        return restored;
    }

    private boolean hasForcedMembership(StoredState state, SnapshotInfo snapshot) {
        return state.last().index() == snapshot.index() + 1
                && state.memberships().size() == 1
                && Arrays.equals(
                        state.memberships().getFirst().data(), OfflineStore.forcedEntry(soleVoter, state.identity()));
    }

    private void restore(SharedStore store, int group, SnapshotInfo snapshot, OfflineStore.GroupContents contents)
            throws IOException {
        if (store.catalog.find(group).isEmpty()) {
            try (InputStream in = contents.open(group)) {
                store.seed(group, store.context.host().storeId(), snapshot, in);
            }
        }
        try (Storage storage = new GroupStorage(store, group)) {
            StoredState state = open(store, storage, group);
            if (!hasForcedMembership(state, snapshot)) {
                OfflineStore.appendForced(storage, state, soleVoter, terms);
            }
        }
    }

    private static StoredState open(SharedStore store, Storage storage, int group) {
        IdentityFile owner = store.catalog.entry(group).identityFile();
        return storage.open(owner.identity(), owner.initialMembership());
    }

    private StorageException conflictingStore(String evidence) {
        return new StorageException(
                "another store already exists in " + disk + ": " + evidence + "; restore into an empty directory");
    }
}
