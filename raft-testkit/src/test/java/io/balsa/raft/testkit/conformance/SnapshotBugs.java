package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.StorageBug.inMemory;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.DamagedSnapshotException;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Storage bugs in taking and receiving snapshots. Each names the check that must catch it. */
final class SnapshotBugs {

    static final List<StorageBug> ALL = List.of(
            inMemory("snapshots-are-kept", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public SnapshotSink beginSnapshot(LogPosition last, long membershipIndex, Membership membership) {
                    return super.beginSnapshot(last, 0, StorageFixture.INITIAL_MEMBERSHIP);
                }
            }),
            inMemory(
                    "file-sets-are-kept",
                    (correct, bugState) -> withSink(correct, sink -> new Wrapped.WrappedSink(sink) {
                        @Override
                        public void writeFiles(List<SnapshotFile> files, SnapshotFile.Progress progress)
                                throws IOException {
                            super.writeFiles(files.subList(1, files.size()), progress);
                        }
                    })),
            inMemory(
                    "snapshots-leave-the-log-alone",
                    (correct, bugState) -> withSink(correct, sink -> new Wrapped.WrappedSink(sink) {
                        @Override
                        public SnapshotInfo commit() {
                            SnapshotInfo taken = super.commit();
                            correct.compact(taken.index());
                            return taken;
                        }
                    })),
            inMemory("newest-snapshot-is-told", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    StoredState state = super.open(identity, initialMembership);
                    bugState.reported =
                            bugState.reported == null && state.snapshot().isPresent() ? state : bugState.reported;
                    return bugState.reported == null
                            ? state
                            : AlteredState.of(state, it -> it.snapshot = bugState.reported.snapshot());
                }
            }),
            inMemory(
                    "snapshots-are-read-from-anywhere",
                    (correct, bugState) -> withSource(correct, source -> new Wrapped.WrappedSource(source) {
                        @Override
                        public int read(long position, ByteBuffer into) {
                            ByteBuffer block = into.slice(into.position(), Math.min(4096, into.remaining()));
                            int read = super.read(position, block);
                            into.position(into.position() + read);
                            return read;
                        }
                    })),
            inMemory("missing-snapshots-are-not-opened", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public Optional<SnapshotSource> openSnapshot(LogPosition last) {
                    return super.openSnapshot(last)
                            .or(() -> super.openSnapshot(new LogPosition(last.index(), last.term() + 1)));
                }
            }),
            inMemory(
                    "unfinished-snapshots-are-invisible",
                    (correct, bugState) -> withSink(correct, sink -> new Wrapped.WrappedSink(sink) {
                        private boolean isCommitted;

                        @Override
                        public SnapshotInfo commit() {
                            isCommitted = true;
                            return super.commit();
                        }

                        @Override
                        public void close() {
                            if (!isCommitted) {
                                commit();
                            }
                        }
                    })),
            inMemory(
                    "sinks-know-their-position",
                    (correct, bugState) -> withSink(correct, sink -> new Wrapped.WrappedSink(sink) {
                        @Override
                        public long position() {
                            return 0;
                        }
                    })),
            inMemory("one-sink-at-a-time", (correct, bugState) -> new Wrapped(correct) {
                private @Nullable SnapshotSink openSink;

                @Override
                public SnapshotSink beginSnapshot(LogPosition last, long membershipIndex, Membership membership) {
                    if (openSink != null) {
                        openSink.close();
                    }
                    openSink = super.beginSnapshot(last, membershipIndex, membership);
                    return openSink;
                }
            }),
            inMemory(
                    "commit-ends-a-sink",
                    (correct, bugState) -> withSink(correct, sink -> new Wrapped.WrappedSink(sink) {
                        private boolean isCommitted;

                        @Override
                        public void write(ByteBuffer bytes) {
                            if (!isCommitted) {
                                super.write(bytes);
                            }
                        }

                        @Override
                        public SnapshotInfo commit() {
                            isCommitted = true;
                            return super.commit();
                        }
                    })),
            inMemory(
                    "snapshots-stay-while-they-are-read",
                    (correct, bugState) -> withSource(correct, source -> new Wrapped.WrappedSource(source) {
                        @Override
                        public int read(long position, ByteBuffer into) {
                            return correct.openSnapshot(info().last())
                                    .orElseThrow(() -> new StorageException("the snapshot was deleted"))
                                    .read(position, into);
                        }
                    })),
            inMemory(
                    "received-snapshots-are-kept",
                    (correct, bugState) -> withTransfer(correct, sink -> new Wrapped.WrappedSink(sink) {
                        @Override
                        public SnapshotInfo commit() {
                            SnapshotInfo received = super.commit();
                            return new SnapshotInfo(
                                    received.last(),
                                    received.membershipIndex(),
                                    received.membership(),
                                    received.sizeBytes(),
                                    received.checksum() + 1);
                        }
                    })),
            inMemory("transfers-go-on", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public SnapshotSink receiveSnapshot(SnapshotInfo announced) {
                    discardPartialTransfer(correct);
                    return super.receiveSnapshot(announced);
                }
            }),
            inMemory("transfers-survive-restarts", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    StoredState state = super.open(identity, initialMembership);
                    discardPartialTransfer(correct);
                    return state;
                }
            }),
            inMemory("transfers-are-not-mixed", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public SnapshotSink receiveSnapshot(SnapshotInfo announced) {
                    @Nullable SnapshotInfo earlier = bugState.snapshot;
                    SnapshotInfo taken =
                            earlier != null && earlier.last().equals(announced.last()) ? earlier : announced;
                    bugState.snapshot = taken;
                    return super.receiveSnapshot(taken);
                }
            }),
            inMemory("unfinished-transfers-are-invisible", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public SnapshotSink receiveSnapshot(SnapshotInfo announced) {
                    bugState.snapshot = announced;
                    return super.receiveSnapshot(announced);
                }

                @Override
                public Optional<SnapshotSource> openSnapshot(LogPosition last) {
                    return super.openSnapshot(last)
                            .or(() -> Optional.ofNullable(bugState.snapshot)
                                    .filter(part -> part.last().equals(last))
                                    .map(SnapshotBugs::emptySource));
                }
            }),
            inMemory(
                    "damaged-transfers-are-refused",
                    (correct, bugState) -> withTransfer(correct, sink -> new Wrapped.WrappedSink(sink) {
                        @Override
                        public SnapshotInfo commit() {
                            try {
                                return super.commit();
                            } catch (DamagedSnapshotException e) {
                                return Values.announced(new LogPosition(9, 2), "announced");
                            }
                        }
                    })));

    private SnapshotBugs() {}

    private static void discardPartialTransfer(Storage correct) {
        correct.receiveSnapshot(Values.announced(new LogPosition(1, 1), "another"))
                .close();
    }

    private static SnapshotSource emptySource(SnapshotInfo info) {
        return new SnapshotSource() {
            @Override
            public SnapshotInfo info() {
                return info;
            }

            @Override
            public int read(long position, ByteBuffer into) {
                return 0;
            }

            @Override
            public void close() {}
        };
    }

    /** Injects a bug into the sinks of local snapshots. */
    static Wrapped withSink(Storage correct, UnaryOperator<SnapshotSink> bug) {
        return new Wrapped(correct) {
            @Override
            public SnapshotSink beginSnapshot(LogPosition last, long membershipIndex, Membership membership) {
                return bug.apply(super.beginSnapshot(last, membershipIndex, membership));
            }
        };
    }

    /** Injects a bug into the sinks of received snapshots. */
    static Wrapped withTransfer(Storage correct, UnaryOperator<SnapshotSink> bug) {
        return new Wrapped(correct) {
            @Override
            public SnapshotSink receiveSnapshot(SnapshotInfo announced) {
                return bug.apply(super.receiveSnapshot(announced));
            }
        };
    }

    private static Wrapped withSource(Storage correct, UnaryOperator<SnapshotSource> bug) {
        return new Wrapped(correct) {
            @Override
            public Optional<SnapshotSource> openSnapshot(LogPosition last) {
                return super.openSnapshot(last).map(bug);
            }
        };
    }
}
