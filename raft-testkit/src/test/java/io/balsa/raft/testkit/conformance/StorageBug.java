package io.balsa.raft.testkit.conformance;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.FileStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A storage with a deliberate bug.
 *
 * @param promise the name of the conformance check that must catch the bug. {@link StorageConformance} defines these
 *     names, and states the rule behind each.
 * @param storage the faulty storage
 */
record StorageBug(String promise, StorageUnderTest storage) {

    /** State that a faulty storage keeps outside the store, across restarts. */
    static final class BugState {
        final List<LogEntry> memberships = new ArrayList<>();
        final List<EntryRun> dropped = new ArrayList<>();
        HardState hardState = HardState.INITIAL;

        @Nullable
        NodeIdentity owner;

        @Nullable
        StoredState reported;

        @Nullable
        SnapshotInfo snapshot;

        long compacted; // the index of the last compaction
        long installed; // the index of the last installed snapshot
        int opened; // how often the store was opened
        boolean crashed;
    }

    /** Wraps a correct storage in a faulty one. */
    @FunctionalInterface
    interface InMemory {
        Storage around(Storage correct, BugState bugState);
    }

    /** Creates a faulty storage on this disk. */
    @FunctionalInterface
    interface OnDisk {
        Storage on(Disk disk);
    }

    static StorageBug inMemory(String promise, InMemory bug) {
        return new StorageBug(promise, new MemoryUnderTest(bug));
    }

    /** A bug that changes the state which {@code open} returns. */
    static StorageBug misreporting(String promise, Consumer<AlteredState> change) {
        return inMemory(promise, (correct, bugState) -> new Wrapped(correct) {
            @Override
            public StoredState open(NodeIdentity identity, Membership initialMembership) {
                return AlteredState.of(super.open(identity, initialMembership), change);
            }
        });
    }

    static StorageBug onDisk(String promise, OnDisk bug) {
        return new StorageBug(promise, new OnSimulatedDisk(bug::on));
    }

    static FileStorage fileStorage(Disk disk) {
        return FileStorage.builder(disk).segmentBytes(8192).build();
    }

    @Override
    public String toString() {
        return promise;
    }

    /** An in-memory storage, optionally with a bug. */
    record MemoryUnderTest(InMemory bug) implements StorageUnderTest {

        /** The correct storage. */
        static final MemoryUnderTest CORRECT = new MemoryUnderTest((correct, bugState) -> correct);

        @Override
        public Store newStore() {
            MemoryStorage memory = new MemoryStorage();
            BugState bugState = new BugState();
            return new Store() {
                @Override
                public Storage storage() {
                    return bug.around(memory, bugState);
                }

                @Override
                public void crash(long seed) {
                    memory.loseUnsynced();
                    bugState.crashed = true;
                }
            };
        }

        @Override
        public Set<Ability> abilities() {
            return Set.of(Ability.THREADS, Ability.CRASH);
        }
    }
}
