package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.StorageBug.fileStorage;
import static io.balsa.raft.testkit.conformance.StorageBug.inMemory;
import static io.balsa.raft.testkit.conformance.StorageBug.onDisk;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import io.balsa.raft.testkit.world.SyncFilterDisk;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Storage bugs that only a crash or a failing disk reveals. Each names the check that must catch it. */
final class CrashBugs {

    static final List<StorageBug> ALL = List.of(
            inMemory("synced-entries-survive", (correct, bugState) -> new Wrapped(correct) {
                private int syncs;

                @Override
                public void sync() {
                    if (syncs++ % 2 == 1) {
                        super.sync();
                    }
                }
            }),
            inMemory("synced-term-and-vote-survive", (correct, bugState) -> new Wrapped(correct) {
                private @Nullable HardState delayedHardState;

                @Override
                public void writeHardState(HardState hardState) {
                    delayedHardState = hardState;
                }

                @Override
                public void sync() {
                    super.sync();
                    if (delayedHardState != null) {
                        super.writeHardState(delayedHardState);
                    }
                }
            }),
            inMemory("term-and-vote-change-together", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void writeHardState(HardState hardState) {
                    super.writeHardState(new HardState(hardState.currentTerm(), Optional.empty()));
                    super.sync();
                    super.writeHardState(hardState);
                }
            }),
            inMemory("term-is-not-behind-its-entries", (correct, bugState) -> new Wrapped(correct) {
                private @Nullable HardState delayedHardState;

                @Override
                public void writeHardState(HardState hardState) {
                    delayedHardState = hardState;
                }

                @Override
                public void append(EntryRun run) {
                    super.append(run);
                    super.sync();
                }

                @Override
                public void sync() {
                    if (delayedHardState != null) {
                        super.writeHardState(delayedHardState);
                    }
                    super.sync();
                }
            }),
            inMemory("unsynced-runs-are-whole-or-not-there", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void append(EntryRun run) {
                    super.append(run.slice(run.firstIndex(), run.firstIndex()));
                    super.sync();
                    super.append(run);
                }
            }),
            inMemory("synced-drops-are-final", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    StoredState state = super.open(identity, initialMembership);
                    if (bugState.crashed && LogBugs.appendDropped(this, bugState, state)) {
                        super.close();
                        return super.open(identity, initialMembership);
                    }
                    return state;
                }

                @Override
                public void append(EntryRun run) {
                    LogBugs.recordDropped(this, bugState, run);
                    super.append(run);
                }
            }),
            onDisk("what-was-told-is-durable", CrashBugs::openingWithoutSyncs),
            onDisk("crashes-while-opening-do-no-harm", CrashBugs::rewritingOnOpen),
            inMemory("committed-snapshots-survive", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    StoredState state = super.open(identity, initialMembership);
                    return bugState.crashed ? AlteredState.of(state, it -> it.snapshot = Optional.empty()) : state;
                }
            }),
            inMemory(
                    "snapshots-are-whole-or-not-there",
                    (correct, bugState) -> SnapshotBugs.withSink(correct, sink -> new Wrapped.WrappedSink(sink) {
                        private final ByteArrayOutputStream written = new ByteArrayOutputStream();
                        private SnapshotSink next = sink;

                        @Override
                        public void write(ByteBuffer bytes) {
                            byte[] copy = new byte[bytes.remaining()];
                            bytes.get(copy);
                            written.writeBytes(copy);
                            next.write(ByteBuffer.wrap(written.toByteArray(), 0, written.size() / 2));
                            SnapshotInfo half = next.commit();
                            next = correct.beginSnapshot(half.last(), half.membershipIndex(), half.membership());
                        }

                        @Override
                        public SnapshotInfo commit() {
                            next.write(ByteBuffer.wrap(written.toByteArray()));
                            return next.commit();
                        }
                    })),
            inMemory(
                    "transfers-survive-crashes",
                    (correct, bugState) -> SnapshotBugs.withTransfer(correct, sink -> new Wrapped.WrappedSink(sink) {
                        @Override
                        public long position() {
                            return bugState.crashed && super.position() > 0 ? super.position() + 1 : super.position();
                        }
                    })),
            inMemory("installing-is-all-or-nothing", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public SnapshotSink receiveSnapshot(SnapshotInfo announced) {
                    super.append(Values.run(2, 2, "truncates too early"));
                    super.sync();
                    return super.receiveSnapshot(announced);
                }
            }),
            inMemory("synced-installing-survives", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void installSnapshot(SnapshotInfo snapshot) {
                    if (!openSnapshot(snapshot.last()).isPresent()) {
                        super.installSnapshot(snapshot);
                    }
                }
            }),
            inMemory(
                    "compaction-survives-crashes",
                    (correct, bugState) -> new Wrapped.RecordingCompactions(correct, bugState) {
                        @Override
                        public List<EntryRun> read(long from, long to, int maxBytes) {
                            if (bugState.crashed && bugState.compacted > 0 && from <= bugState.compacted + 1) {
                                throw new StorageException("entry " + from + " is gone");
                            }
                            return super.read(from, to, maxBytes);
                        }
                    }),
            onDisk("failed-writes-are-told", disk -> new Wrapped(fileStorage(disk)) {
                @Override
                public void sync() {
                    try {
                        super.sync();
                    } catch (StorageException e) {
                        super.close();
                    }
                }
            }),
            onDisk("failed-syncs-are-not-tried-again", disk -> new Wrapped(fileStorage(disk)) {
                private boolean hasFailed;

                @Override
                public void sync() {
                    if (!hasFailed) {
                        hasFailed = true;
                        super.sync();
                        hasFailed = false;
                    }
                }
            }),
            onDisk(
                    "failed-snapshots-hurt-nothing-else",
                    disk -> SnapshotBugs.withSink(fileStorage(disk), sink -> new Wrapped.WrappedSink(sink) {
                        @Override
                        public SnapshotInfo commit() {
                            try {
                                return super.commit();
                            } catch (StorageException e) {
                                return Values.announced(Values.at(4, 2), Values.longText());
                            }
                        }
                    })),
            onDisk("failed-reads-are-told", disk -> new Wrapped(fileStorage(disk)) {
                @Override
                public List<EntryRun> read(long from, long to, int maxBytes) {
                    try {
                        // FileStorage retries a failed file read, so the injected error must hit another operation.
                        disk.list();
                        return super.read(from, to, maxBytes);
                    } catch (IOException | StorageException e) {
                        return List.of();
                    }
                }
            }),
            onDisk("failed-opening-changes-nothing", disk -> new Wrapped(fileStorage(disk)) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    try {
                        return super.open(identity, initialMembership);
                    } catch (StorageException e) {
                        runUnchecked(disk, CrashBugs::deleteAllFiles);
                        throw e;
                    }
                }
            }));

    private CrashBugs() {}

    private interface DiskAction {
        void on(Disk disk) throws IOException;
    }

    private static void runUnchecked(Disk disk, DiskAction action) {
        try {
            action.on(disk);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void deleteAllFiles(Disk disk) throws IOException {
        for (String name : disk.list()) {
            disk.delete(name);
        }
        disk.syncDirectory();
    }

    /** Opens without making anything durable. */
    private static Wrapped openingWithoutSyncs(Disk disk) {
        AtomicBoolean skipsSyncs = new AtomicBoolean();
        Disk lazy = new SyncFilterDisk(disk) {
            @Override
            protected void sync(String name, Sync sync) throws IOException {
                if (!skipsSyncs.get()) {
                    sync.run();
                }
            }
        };
        return new Wrapped(fileStorage(lazy)) {
            @Override
            public StoredState open(NodeIdentity identity, Membership initialMembership) {
                skipsSyncs.set(hasStore(disk));
                StoredState state = super.open(identity, initialMembership);
                skipsSyncs.set(false);
                return state;
            }
        };
    }

    private static boolean hasStore(Disk disk) {
        try {
            return disk.list().contains("hard-state");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Rewrites a file in place whenever it opens the store. */
    private static Wrapped rewritingOnOpen(Disk disk) {
        return new Wrapped(fileStorage(disk)) {
            @Override
            public StoredState open(NodeIdentity identity, Membership initialMembership) {
                if (hasStore(disk)) {
                    runUnchecked(disk, CrashBugs::rewriteHardState);
                }
                return super.open(identity, initialMembership);
            }
        };
    }

    private static void rewriteHardState(Disk disk) throws IOException {
        try (DiskFile file = disk.open("hard-state")) {
            ByteBuffer contents = file.readAll(ByteBuffer.allocate((int) file.size()), 0);
            file.truncate(0);
            file.force();
            file.writeAll(contents, 0);
            file.force();
        }
    }
}
