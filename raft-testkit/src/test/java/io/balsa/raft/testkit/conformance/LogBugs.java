package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.StorageBug.inMemory;
import static io.balsa.raft.testkit.conformance.StorageBug.misreporting;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StoredState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Storage bugs in appending and truncating. Each names the check that must catch it. */
final class LogBugs {

    private static final int MAX_PAYLOAD_BYTES = 1 << 20;

    static final List<StorageBug> ALL = List.of(
            inMemory("entries-are-kept", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void append(EntryRun run) {
                    EntryKind kind = run.kind() == EntryKind.NO_OP ? EntryKind.COMMAND : run.kind();
                    super.append(copyWith(run, run.term(), kind));
                }
            }),
            inMemory("any-size-is-kept", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void append(EntryRun run) {
                    if (run.sizeBytes() <= MAX_PAYLOAD_BYTES) {
                        super.append(run);
                        return;
                    }
                    byte[] truncated = Arrays.copyOf(run.copyOfPayload(run.firstIndex()), MAX_PAYLOAD_BYTES);
                    super.append(EntryRun.of(run.firstIndex(), run.term(), run.kind(), List.of(truncated)));
                }
            }),
            misreporting("last-position-is-told", it -> {
                long firstTerm =
                        it.termStarts.isEmpty() ? 0 : it.termStarts.get(0).term();
                it.last = new LogPosition(it.last.index(), firstTerm);
            }),
            misreporting(
                    "term-starts-are-told",
                    it -> it.termStarts = it.termStarts.subList(0, Math.max(0, it.termStarts.size() - 1))),
            misreporting("memberships-are-told", it -> {
                int count = it.memberships.size();
                it.memberships = it.memberships.subList(Math.max(0, count - 1), count);
            }),
            misreporting(
                    "nothing-is-promised-that-is-not-there",
                    it -> it.promised = Optional.of(new LogPosition(it.last.index() + 1, it.last.term()))),
            inMemory("gaps-are-refused", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void append(EntryRun run) {
                    try {
                        super.append(run);
                    } catch (IllegalArgumentException e) {
                        boolean isGap = String.valueOf(e.getMessage()).contains("gap");
                        if (!isGap) {
                            throw e;
                        }
                    }
                }
            }),
            inMemory("restarts-change-nothing", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    StoredState state = super.open(identity, initialMembership);
                    bugState.opened++;
                    return bugState.opened < 30
                            ? state
                            : AlteredState.of(state, it -> it.hardState = Values.notVoted(bugState.opened));
                }
            }),
            inMemory("appending-drops-what-follows", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void append(EntryRun run) {
                    List<EntryRun> later = runsFrom(run.lastIndex() + 1);
                    super.append(run);
                    later.forEach(old -> super.append(copyWith(old, run.term(), old.kind())));
                }
            }),
            inMemory("whole-log-can-be-dropped", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void append(EntryRun run) {
                    if (run.firstIndex() > 1 || runsFrom(1).isEmpty()) {
                        super.append(run);
                    }
                }
            }),
            inMemory("dropped-entries-stay-away", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    StoredState state = super.open(identity, initialMembership);
                    return appendDropped(this, bugState, state) ? reopened(identity, initialMembership) : state;
                }

                private StoredState reopened(NodeIdentity identity, Membership initialMembership) {
                    super.close();
                    return super.open(identity, initialMembership);
                }

                @Override
                public void append(EntryRun run) {
                    recordDropped(this, bugState, run);
                    super.append(run);
                }
            }),
            inMemory("dropped-terms-are-not-told", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    StoredState state = super.open(identity, initialMembership);
                    List<LogPosition> starts = new ArrayList<>(state.termStarts());
                    bugState.dropped.forEach(run -> starts.add(new LogPosition(run.firstIndex(), run.term())));
                    return AlteredState.of(state, it -> it.termStarts = starts);
                }

                @Override
                public void append(EntryRun run) {
                    recordDropped(this, bugState, run);
                    super.append(run);
                }
            }),
            inMemory("dropped-memberships-are-not-told", LogBugs::reportingAllMemberships),
            inMemory("installing-replaces-memberships", LogBugs::reportingAllMemberships));

    private LogBugs() {}

    /** A storage that reports every membership that was ever appended, even a truncated one. */
    private static Wrapped reportingAllMemberships(Storage correct, StorageBug.BugState bugState) {
        return new Wrapped(correct) {
            @Override
            public StoredState open(NodeIdentity identity, Membership initialMembership) {
                StoredState state = super.open(identity, initialMembership);
                return AlteredState.of(state, it -> it.memberships = bugState.memberships);
            }

            @Override
            public void append(EntryRun run) {
                super.append(run);
                if (run.kind() == EntryKind.MEMBERSHIP) {
                    bugState.memberships.addAll(run.entries());
                }
            }
        };
    }

    static EntryRun copyWith(EntryRun run, long term, EntryKind kind) {
        List<byte[]> payloads = run.entries().stream().map(LogEntry::data).toList();
        return EntryRun.of(run.firstIndex(), term, kind, payloads);
    }

    /** Records the entries after this run, which an append of the run removes from the log. */
    static void recordDropped(Wrapped storage, StorageBug.BugState bugState, EntryRun run) {
        bugState.dropped.addAll(storage.runsFrom(run.lastIndex() + 1));
    }

    /** Appends the recorded entries that lie past the log's end, and syncs. Returns whether there were any. */
    static boolean appendDropped(Wrapped storage, StorageBug.BugState bugState, StoredState state) {
        boolean any = false;
        for (EntryRun run : bugState.dropped) {
            if (run.firstIndex() > state.last().index()) {
                storage.correct().append(copyWith(run, state.last().term(), run.kind()));
                any = true;
            }
        }
        bugState.dropped.clear();
        storage.correct().sync();
        return any;
    }
}
