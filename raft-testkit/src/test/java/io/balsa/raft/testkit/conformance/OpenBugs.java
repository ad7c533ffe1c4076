package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.StorageBug.inMemory;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import java.util.List;
import java.util.Optional;

/** Storage bugs in the store's identity, and in the term and vote. */
final class OpenBugs {

    static final List<StorageBug> ALL = List.of(
            inMemory("new-store-is-empty", (correct, memo) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    StoredState state = super.open(identity, initialMembership);
                    boolean isNew = state.hardState().equals(HardState.INITIAL);
                    return isNew ? AlteredState.hardState(state, Values.notVoted(1)) : state;
                }
            }),
            inMemory("store-id-is-kept", (correct, memo) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    return AlteredState.identity(super.open(identity, initialMembership), identity);
                }
            }),
            inMemory("founding-membership-is-kept", (correct, memo) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    return AlteredState.initialMembership(super.open(identity, initialMembership), initialMembership);
                }
            }),
            inMemory("strangers-are-refused", (correct, memo) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    memo.owner = memo.owner == null ? identity : memo.owner;
                    return super.open(memo.owner, initialMembership);
                }
            }),
            inMemory("refused-opening-changes-nothing", (correct, memo) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    memo.owner = memo.owner == null ? identity : memo.owner;
                    if (!identity.equals(memo.owner)) {
                        super.open(memo.owner, initialMembership);
                        super.writeHardState(Values.notVoted(99));
                        super.close();
                    }
                    return super.open(identity, initialMembership);
                }
            }),
            inMemory("one-owner-at-a-time", (correct, memo) -> new Wrapped(correct) {
                @Override
                public StoredState open(NodeIdentity identity, Membership initialMembership) {
                    super.close();
                    return super.open(identity, initialMembership);
                }
            }),
            inMemory("close-gives-the-store-back", (correct, memo) -> new Wrapped(correct) {
                private boolean isClosed;

                @Override
                public void close() {
                    if (isClosed) {
                        throw new StorageException("it is closed already");
                    }
                    isClosed = true;
                    super.close();
                }
            }),
            inMemory("closed-storage-does-nothing", (correct, memo) -> new Wrapped(correct) {
                @Override
                public void writeHardState(HardState hardState) {
                    try {
                        super.writeHardState(hardState);
                    } catch (IllegalStateException e) {
                        memo.hardState = hardState;
                    }
                }
            }),
            inMemory("term-and-vote-are-kept", (correct, memo) -> new Wrapped(correct) {
                @Override
                public void writeHardState(HardState hardState) {
                    super.writeHardState(new HardState(hardState.currentTerm(), Optional.empty()));
                }
            }),
            inMemory("vote-ends-with-its-term", (correct, memo) -> new Wrapped(correct) {
                @Override
                public void writeHardState(HardState hardState) {
                    memo.hardState = new HardState(
                            hardState.currentTerm(), hardState.votedFor().or(() -> memo.hardState.votedFor()));
                    super.writeHardState(memo.hardState);
                }
            }),
            inMemory("entries-do-not-touch-the-vote", (correct, memo) -> new Wrapped(correct) {
                @Override
                public void append(EntryRun run) {
                    super.append(run);
                    super.writeHardState(Values.notVoted(run.term()));
                }
            }));

    private OpenBugs() {}
}
