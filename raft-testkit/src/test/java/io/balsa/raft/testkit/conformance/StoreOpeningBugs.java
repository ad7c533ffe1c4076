package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.StorageBug.inMemory;
import static io.balsa.raft.testkit.conformance.StorageBug.misreporting;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import java.util.List;
import java.util.Optional;

/**
 * Deliberate bugs in opening a store and in keeping its identity, term and vote. Each bug names the check that must
 * catch it.
 */
final class StoreOpeningBugs {

    static final List<StorageBug> ALL = List.of(
            misreporting("new-store-is-empty", it -> {
                if (it.hardState.equals(HardState.INITIAL)) {
                    it.hardState = Values.notVoted(1);
                }
            }),
            inMemory("store-id-is-kept", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    return AlteredState.of(super.open(identity, initialMembership), it -> it.identity = identity);
                }
            }),
            inMemory("founding-membership-is-kept", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    return AlteredState.of(
                            super.open(identity, initialMembership), it -> it.initialMembership = initialMembership);
                }
            }),
            inMemory("replaced-initial-membership-is-kept", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public boolean replaceInitialMembership(Membership membership) {
                    return super.replaceInitialMembership(Membership.ofVoters(membership.members().values().stream()
                            .map(member -> member.withStore(0))
                            .toList()));
                }
            }),
            inMemory("only-empty-stores-replace-their-initial-membership", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public boolean replaceInitialMembership(Membership membership) {
                    return super.replaceInitialMembership(membership)
                            || runsFrom(1).isEmpty();
                }
            }),
            inMemory("initial-membership-is-replaced-atomically", (correct, bugState) -> new Wrapped(correct) {
                private Optional<Membership> unsynced = Optional.empty();

                @Override
                public boolean replaceInitialMembership(Membership membership) {
                    unsynced = Optional.of(membership);
                    return true;
                }

                @Override
                public void sync() {
                    unsynced.ifPresent(super::replaceInitialMembership);
                    super.sync();
                }
            }),
            inMemory("strangers-are-refused", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    bugState.owner = bugState.owner == null ? identity : bugState.owner;
                    return super.open(bugState.owner, initialMembership);
                }
            }),
            inMemory("refused-opening-changes-nothing", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    bugState.owner = bugState.owner == null ? identity : bugState.owner;
                    if (!identity.equals(bugState.owner)) {
                        super.open(bugState.owner, initialMembership);
                        super.writeHardState(Values.notVoted(99));
                        super.close();
                    }
                    return super.open(identity, initialMembership);
                }
            }),
            inMemory("one-owner-at-a-time", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    super.close();
                    return super.open(identity, initialMembership);
                }
            }),
            inMemory("close-gives-the-store-back", (correct, bugState) -> new Wrapped(correct) {
                private boolean isClosed;

                @Override
                public void close() {
                    if (isClosed) {
                        throw new StorageException("already closed");
                    }
                    isClosed = true;
                    super.close();
                }
            }),
            inMemory("closed-storage-does-nothing", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void writeHardState(HardState hardState) {
                    try {
                        super.writeHardState(hardState);
                    } catch (IllegalStateException e) {
                        bugState.hardState = hardState;
                    }
                }
            }),
            inMemory("term-and-vote-are-kept", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void writeHardState(HardState hardState) {
                    super.writeHardState(new HardState(hardState.currentTerm(), Optional.empty()));
                }
            }),
            inMemory("commit-record-is-kept", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void writeCommitRecord(CommitRecord record) {
                    super.writeCommitRecord(new CommitRecord(record.committed(), LogPosition.ZERO));
                }
            }),
            inMemory("contradiction-is-recorded-atomically", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public CommitRecord commitRecord() {
                    return bugState.crashed ? CommitRecord.NONE : super.commitRecord();
                }
            }),
            inMemory("begun-repair-lasts-until-it-ends", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void finishRepair() {}
            }),
            inMemory("vote-ends-with-its-term", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void writeHardState(HardState hardState) {
                    bugState.hardState = new HardState(
                            hardState.currentTerm(), hardState.votedFor().or(() -> bugState.hardState.votedFor()));
                    super.writeHardState(bugState.hardState);
                }
            }),
            inMemory("entries-do-not-touch-the-vote", (correct, bugState) -> new Wrapped(correct) {
                @Override
                public void append(EntryRun run) {
                    super.append(run);
                    super.writeHardState(Values.notVoted(run.term()));
                }
            }));

    private StoreOpeningBugs() {}
}
