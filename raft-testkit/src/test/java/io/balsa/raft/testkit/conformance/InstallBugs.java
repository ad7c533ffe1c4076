package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.StorageBug.inMemory;
import static io.balsa.raft.testkit.conformance.StorageBug.misreporting;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import java.util.List;

/** Storage bugs in installing snapshots. Each names the check that must catch it. */
final class InstallBugs {

    static final List<StorageBug> ALL = List.of(
            inMemory("installing-keeps-what-follows", (correct, bugState) -> new HidingEntries(correct) {
                @Override
                public void installSnapshot(SnapshotInfo snapshot) {
                    super.installSnapshot(snapshot);
                    hidesEntries = true;
                }
            }),
            inMemory("installing-replaces-a-shorter-log", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void installSnapshot(SnapshotInfo snapshot) {
                    if (!runsFrom(snapshot.index()).isEmpty()) {
                        super.installSnapshot(snapshot);
                    }
                }
            }),
            inMemory("installing-replaces-another-log", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void installSnapshot(SnapshotInfo snapshot) {
                    List<EntryRun> laterRuns = runsFrom(snapshot.index() + 1);
                    super.installSnapshot(snapshot);
                    if (runsFrom(snapshot.index() + 1).isEmpty()) {
                        laterRuns.forEach(old -> super.append(LogBugs.copyWith(
                                old, Math.max(old.term(), snapshot.last().term()), old.kind())));
                    }
                }
            }),
            inMemory("nothing-is-read-below-the-base", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public List<EntryRun> read(long from, long to, int maxBytes) {
                    try {
                        return super.read(from, to, maxBytes);
                    } catch (StorageException e) {
                        return List.of();
                    }
                }
            }),
            inMemory("nothing-is-written-below-the-base", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void append(EntryRun run) {
                    try {
                        super.append(run);
                    } catch (IllegalArgumentException e) {
                        boolean isBelowBase = String.valueOf(e.getMessage()).contains("cannot be appended");
                        if (!isBelowBase) {
                            throw e;
                        }
                    }
                }
            }),
            inMemory("older-snapshots-change-nothing", (correct, bugState) -> new HidingEntries(correct) {
                @Override
                public void installSnapshot(SnapshotInfo snapshot) {
                    super.installSnapshot(snapshot);
                    hidesEntries = snapshot.index() < bugState.installed;
                    bugState.installed = snapshot.index();
                }
            }),
            inMemory("missing-snapshots-are-not-installed", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void installSnapshot(SnapshotInfo snapshot) {
                    if (openSnapshot(snapshot.last()).isPresent()) {
                        super.installSnapshot(snapshot);
                    }
                }
            }),
            inMemory("opening-finishes-installing", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    StoredState state = super.open(identity, initialMembership);
                    boolean isInstalled = state.base().index() <= bugState.installed;
                    return isInstalled ? state : AlteredState.of(state, it -> it.base = LogPosition.ZERO);
                }

                @Override
                public void installSnapshot(SnapshotInfo snapshot) {
                    super.installSnapshot(snapshot);
                    bugState.installed = snapshot.index();
                }
            }),
            inMemory("opening-takes-the-later-term", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    return AlteredState.of(
                            super.open(identity, initialMembership), it -> it.hardState = bugState.hardState);
                }

                @Override
                public void writeHardState(HardState hardState) {
                    super.writeHardState(hardState);
                    bugState.hardState = hardState;
                }
            }),
            inMemory(
                    "compaction-keeps-what-follows",
                    (correct, bugState) -> new Wrapped.RecordingCompactions(correct, bugState) {
                        @Override
                        public List<EntryRun> read(long from, long to, int maxBytes) {
                            if (bugState.compacted > 0 && from == bugState.compacted + 1) {
                                throw new StorageException("entry " + from + " is gone");
                            }
                            return super.read(from, to, maxBytes);
                        }
                    }),
            misreporting("compaction-tells-the-base", it -> {
                if (it.base.index() > 0) {
                    it.base = new LogPosition(it.base.index(), it.base.term() + 1);
                }
            }),
            inMemory("compaction-needs-a-snapshot", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void compact(long index) {
                    try {
                        super.compact(index);
                    } catch (IllegalArgumentException e) {
                        bugState.compacted = 0;
                    }
                }
            }),
            inMemory("compaction-may-be-repeated", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void compact(long index) {
                    if (index <= bugState.compacted) {
                        throw new IllegalArgumentException("there are no entries up to " + index);
                    }
                    super.compact(index);
                    bugState.compacted = index;
                }
            }),
            inMemory(
                    "log-goes-on-after-compaction",
                    (correct, bugState) -> new Wrapped.RecordingCompactions(correct, bugState) {
                        @Override
                        public void append(EntryRun run) {
                            if (bugState.compacted > 0 && run.firstIndex() == bugState.compacted + 1) {
                                throw new IllegalArgumentException("there is no entry before " + run);
                            }
                            super.append(run);
                        }
                    }));

    private InstallBugs() {}

    /** A storage whose reads return no entries while {@link #hidesEntries} is set. */
    private static class HidingEntries extends Wrapped {

        boolean hidesEntries;

        HidingEntries(Storage correct) {
            super(correct);
        }

        @Override
        public List<EntryRun> read(long from, long to, int maxBytes) {
            return hidesEntries ? List.of() : super.read(from, to, maxBytes);
        }
    }
}
