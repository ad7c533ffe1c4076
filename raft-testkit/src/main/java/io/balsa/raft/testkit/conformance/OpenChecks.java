package io.balsa.raft.testkit.conformance;

import static io.balsa.raft.testkit.conformance.StorageFixture.INITIAL_MEMBERSHIP;
import static io.balsa.raft.testkit.conformance.StorageFixture.LATER_MEMBERSHIP;
import static io.balsa.raft.testkit.conformance.StorageFixture.SELF;
import static io.balsa.raft.testkit.conformance.Values.at;
import static io.balsa.raft.testkit.conformance.Values.run;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.StorageException;
import io.balsa.raft.storage.StoredState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Checks a store's identity and its exclusive lock. */
final class OpenChecks {

    private static final NodeIdentity OTHER_CLUSTER = new NodeIdentity("invoices", SELF.node(), SELF.storeId());
    private static final NodeIdentity OTHER_NODE = new NodeIdentity(SELF.cluster(), NodeId.of(82), SELF.storeId());

    static final List<StoragePromise> ALL = List.of(
            StoragePromise.of(
                    "new-store-is-empty",
                    "A new store is empty and belongs to the identity that first opened it.",
                    OpenChecks::newStoreIsEmpty),
            StoragePromise.of(
                    "store-id-is-kept",
                    "A store keeps the id that it was created with; the id passed to a later open is ignored.",
                    OpenChecks::storeIdIsKept),
            StoragePromise.of(
                    "founding-membership-is-kept",
                    "A store keeps its initial membership; the one passed to a later open is ignored.",
                    OpenChecks::initialMembershipIsKept),
            StoragePromise.of(
                    "strangers-are-refused",
                    "Opening as another cluster or node throws a StorageException that names the owner.",
                    OpenChecks::otherIdentitiesAreRefused),
            StoragePromise.of(
                    "refused-opening-changes-nothing",
                    "A refused open by another identity changes nothing, and the owner can still open the store.",
                    OpenChecks::refusedOpeningChangesNothing),
            StoragePromise.of(
                    "one-owner-at-a-time",
                    "A second open of an open store is refused and does not disturb the first.",
                    OpenChecks::oneOwnerAtATime),
            StoragePromise.of(
                    "close-gives-the-store-back",
                    "A closed store can be reopened, and close is idempotent.",
                    OpenChecks::closeReleasesTheStore),
            StoragePromise.of(
                    "closed-storage-does-nothing",
                    "Operations throw before open and after close.",
                    OpenChecks::closedStorageThrows));

    private OpenChecks() {}

    private static void newStoreIsEmpty(StorageFixture fixture) {
        fixture.closeStorage();

        Expect.equal(fixture.open(), StoredState.empty(SELF, INITIAL_MEMBERSHIP), "the state of a new store");
        Expect.equal(fixture.entriesFrom(1), List.of(), "the entries of a new store");
    }

    private static void storeIdIsKept(StorageFixture fixture) {
        StoredState state = openedBy(fixture, new NodeIdentity(SELF.cluster(), SELF.node(), SELF.storeId() + 1));

        Expect.equal(state.identity(), SELF, "the identity of the store");
    }

    private static void initialMembershipIsKept(StorageFixture fixture) {
        fixture.closeStorage();
        try (Storage later = fixture.store().storage()) {
            StoredState state = later.open(SELF, LATER_MEMBERSHIP);

            Expect.equal(state.initialMembership(), INITIAL_MEMBERSHIP, "the initial membership");
        }
    }

    private static StoredState openedBy(StorageFixture fixture, NodeIdentity identity) {
        fixture.closeStorage();
        try (Storage later = fixture.store().storage()) {
            return later.open(identity, INITIAL_MEMBERSHIP);
        }
    }

    private static void otherIdentitiesAreRefused(StorageFixture fixture) {
        fixture.closeStorage();
        for (NodeIdentity otherIdentity : List.of(OTHER_CLUSTER, OTHER_NODE)) {
            Storage storage = fixture.store().storage();
            StorageException refusal = Expect.refusal(
                    StorageException.class,
                    "Opening by " + otherIdentity,
                    () -> storage.open(otherIdentity, INITIAL_MEMBERSHIP));

            String message = String.valueOf(refusal.getMessage());
            boolean isOfOtherNode = otherIdentity.equals(OTHER_NODE);
            String owner = isOfOtherNode ? String.valueOf(SELF.node().value()) : SELF.cluster();
            Expect.that(
                    message.contains(owner),
                    "The refusal of " + otherIdentity + " does not name the owner, "
                            + (isOfOtherNode ? "node " : "cluster ") + owner + ": " + message);
        }
    }

    private static void refusedOpeningChangesNothing(StorageFixture fixture) {
        fixture.append(run(1, 1, "x"));
        StoredState before = fixture.reopen();
        fixture.closeStorage();
        for (NodeIdentity otherIdentity : List.of(OTHER_CLUSTER, OTHER_NODE)) {
            Storage storage = fixture.store().storage();
            Expect.refusal(
                    StorageException.class,
                    "Opening by " + otherIdentity,
                    () -> storage.open(otherIdentity, LATER_MEMBERSHIP));
        }

        Expect.equal(fixture.open(), before, "the state when the owner reopens the store");
        Expect.equal(
                fixture.entriesFrom(1), Values.entries(run(1, 1, "x")), "the entries when the owner reopens the store");
    }

    private static void oneOwnerAtATime(StorageFixture fixture) {
        fixture.append(run(1, 1, "x"));
        Storage second = fixture.store().storage();
        Expect.refusal(
                StorageException.class, "Opening a store that is open", () -> second.open(SELF, INITIAL_MEMBERSHIP));

        fixture.append(run(2, 1, "y"));
        Expect.equal(fixture.entriesFrom(1), Values.entries(run(1, 1, "x", "y")), "the entries that the owner reads");
        Expect.equal(fixture.reopen().last(), at(2, 1), "the last entry after a restart");
    }

    @SuppressWarnings("ReferenceEquality") // asks whether the same instance was opened again
    private static void closeReleasesTheStore(StorageFixture fixture) {
        Storage first = fixture.storage();
        fixture.append(run(1, 1, "x"));
        fixture.closeStorage();
        first.close();
        Expect.equal(fixture.open().last(), at(1, 1), "the last entry after the store was closed twice");
        if (first != fixture.storage()) { // closing the old instance again must not affect the new one
            first.close();
            fixture.append(run(2, 1, "y"));
        }
        for (int i = 0; i < 20; i++) {
            fixture.reopen();
        }
        Expect.that(!fixture.entriesFrom(1).isEmpty(), "The entries are lost after many restarts.");
    }

    private static void closedStorageThrows(StorageFixture fixture) {
        fixture.appendSix();
        fixture.takeSnapshot(at(2, 1), "state");
        Storage closed = fixture.storage();
        fixture.closeStorage();
        calls(closed)
                .forEach((name, call) -> Expect.refusal(RuntimeException.class, name + " on a closed storage", call));
        Expect.equal(fixture.open().last(), at(6, 2), "the last entry after calls on a closed storage");
        fixture.closeStorage();

        Storage unopened = fixture.store().storage();
        calls(unopened)
                .forEach(
                        (name, call) -> Expect.refusal(RuntimeException.class, name + " on an unopened storage", call));
        unopened.close();
    }

    private static Map<String, Runnable> calls(Storage storage) {
        Map<String, Runnable> calls = new LinkedHashMap<>();
        calls.put("writeHardState", () -> storage.writeHardState(Values.voted(9, 1)));
        calls.put("append", () -> storage.append(run(7, 2, "late")));
        calls.put("sync", storage::sync);
        calls.put("read", () -> storage.read(1, 1, StorageFixture.UNLIMITED));
        calls.put(
                "beginSnapshot",
                () -> storage.beginSnapshot(at(3, 1), 2, LATER_MEMBERSHIP).close());
        calls.put(
                "receiveSnapshot",
                () -> storage.receiveSnapshot(Values.announced(at(9, 2), "x")).close());
        calls.put("openSnapshot", () -> storage.openSnapshot(at(2, 1)));
        calls.put("installSnapshot", () -> storage.installSnapshot(Values.announced(at(2, 1), "state")));
        calls.put("compact", () -> storage.compact(1));
        return calls;
    }
}
