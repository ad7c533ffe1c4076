package io.balsa.raft.coordination;

import static io.balsa.raft.coordination.Operation.ANY_REVISION;
import static io.balsa.raft.coordination.Operation.NO_LEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.coordination.Operation.Acquire;
import io.balsa.raft.coordination.Operation.Delete;
import io.balsa.raft.coordination.Operation.Grant;
import io.balsa.raft.coordination.Operation.Put;
import io.balsa.raft.coordination.Operation.Release;
import io.balsa.raft.coordination.Operation.Renew;
import io.balsa.raft.coordination.Operation.Revoke;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CoordinationStateMachineTest {

    private static final String LARGEST_VALUE = "v".repeat(Limits.MAX_VALUE_BYTES);

    private final CoordinationStateMachine machine = new CoordinationStateMachine();
    private long index;
    private long time = 1;

    @Test
    void refusesALeaseWithoutLogTimeButStillStoresKeys() {
        time = 0;

        assertThat(grant(1)).isEqualTo(Status.TIME_INACTIVE);
        assertThat(put("a", NO_LEASE)).isEqualTo(Status.OK);
        assertThat(machine.nextDeadline()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aLeaseEndsWithItsKeysAndLocksAtTheDeadlineOfItsLastRenewal() {
        grant(1);
        put("a", 1);
        acquire(1, 1, "lock");
        time = 500;
        run(new Renew(1));

        machine.advance(1499);
        assertThat(keys("")).containsExactly("a");
        machine.advance(1500);

        assertThat(keys("")).isEmpty();
        assertThat(Listing.decode(machine.query(new Query.HolderOf("lock").encode())))
                .isEmpty();
        assertThat(List.of(run(new Renew(1)).status(), put("a", 1), acquire(1, 2, "lock")))
                .containsOnly(Status.LEASE_ENDED);
    }

    @Test
    void aLeaseIdIsNotGrantedTwice() {
        grant(1);

        assertThat(grant(1)).isEqualTo(Status.LEASE_ID_TAKEN);
    }

    @Test
    void aKeyBelongsToTheLeaseOfItsLastWrite() {
        grant(1);
        grant(2);
        List.of("moved", "permanent", "recreated", "stays").forEach(key -> put(key, 1));
        put("moved", 2);
        put("permanent", NO_LEASE);
        run(new Delete("recreated", ANY_REVISION));
        put("recreated", NO_LEASE);

        run(new Revoke(1));

        assertThat(keys("")).containsExactly("moved", "permanent", "recreated");
    }

    @Test
    void aConditionalWriteNeedsTheCurrentRevision() {
        long first = run(new Put("a", "1", NO_LEASE, 0)).number();
        run(new Delete("a", first));
        long second = run(new Put("a", "1", NO_LEASE, 0)).number();

        assertThat(List.of(new Put("a", "2", NO_LEASE, 0), new Put("a", "2", NO_LEASE, first), new Delete("a", first)))
                .allMatch(stale -> run(stale).status() == Status.MISMATCH);
        assertThat(run(new Put("a", "2", NO_LEASE, second))).isEqualTo(new Reply(Status.OK, index));
    }

    @Test
    void aScanReturnsExactlyThePrefix() {
        List.of("a", "b", "b/", "b/2", "b/1", "b/\uD83D\uDE00", "b0").forEach(key -> put(key, NO_LEASE));

        assertThat(keys("b/")).containsExactly("b/", "b/1", "b/2", "b/\uD83D\uDE00");
    }

    @Test
    void aReleaseChangesOnlyTheStatusOfTheNextWaiter() {
        for (long lease = 1; lease <= 3; lease++) {
            grant(lease);
            acquire(lease, 1, "lock");
        }
        Reply last = status(3, 1);

        run(new Release(1, 1));

        assertThat(status(2, 1)).isEqualTo(new Reply(Status.HELD, 4));
        assertThat(status(3, 1)).isEqualTo(last).isEqualTo(new Reply(Status.QUEUED, 6));
    }

    @Test
    void aRepeatedAcquireKeepsItsToken() {
        grant(1);
        Reply first = run(new Acquire(1, 1, "lock", ""));
        acquire(1, 2, "other");

        assertThat(run(new Acquire(1, 1, "lock", ""))).isEqualTo(first);
    }

    @Test
    void anAcquireAfterItsReleaseIsNotQueuedEvenAfterARestore() throws IOException {
        grant(1);
        run(new Release(1, 1));
        machine.restore(new ByteArrayInputStream(bytesOf(machine.snapshot().orElseThrow())));

        assertThat(acquire(1, 1, "lock")).isEqualTo(Status.NOT_QUEUED);
    }

    @Test
    void tokensIncreaseEvenIfTheLogRestarts() {
        grant(1);
        index = 100;
        long first = run(new Acquire(1, 1, "lock", "")).number();
        index = 0;

        assertThat(run(new Acquire(1, 2, "lock", ""))).isEqualTo(new Reply(Status.QUEUED, first + 1));
    }

    @Test
    void anAdvanceRemovesABoundedNumberOfWholeLeases() {
        for (long lease = 1; lease <= 1000; lease++) {
            grant(lease);
            put(lease + "a", lease);
            put(lease + "b", lease);
        }

        machine.advance(5000);

        assertThat(keys("")).hasSize(2 * (1000 - 334));
        assertThat(machine.nextDeadline()).isLessThan(5000);
    }

    @Test
    void aSnapshotIgnoresLaterCommands() throws IOException {
        grant(1);
        put("a", 1);
        acquire(1, 1, "lock");
        byte[] expected = bytesOf(machine.snapshot().orElseThrow());
        SnapshotWriter writer = machine.snapshot().orElseThrow();

        run(new Revoke(1));
        put("b", NO_LEASE);

        assertThat(bytesOf(writer)).isEqualTo(expected);
    }

    @Test
    void limitsTheKeysOfALease() {
        grant(1);
        for (int i = 0; i < Limits.MAX_KEYS_PER_LEASE; i++) {
            assertThat(put("k" + i, 1)).isEqualTo(Status.OK);
        }

        assertThat(put("more", 1)).isEqualTo(Status.TOO_MANY_KEYS_OF_LEASE);
        assertThat(put("k0", 1)).isEqualTo(Status.OK);
    }

    @Test
    void limitsTheRequestsOfALeaseAndOfALock() {
        grant(1);
        grant(2);
        for (int number = 1; number <= 1000; number++) {
            assertThat(acquire(1, number, "lock")).isIn(Status.HELD, Status.QUEUED);
        }

        assertThat(acquire(1, 1001, "other")).isEqualTo(Status.TOO_MANY_REQUESTS_OF_LEASE);
        assertThat(acquire(2, 1, "lock")).isEqualTo(Status.TOO_MANY_REQUESTS_OF_LOCK);
        assertThat(acquire(1, 1000, "lock")).isEqualTo(Status.QUEUED);
    }

    @Test
    @Tag("long")
    void limitsTheStoredBytesAndGivesThemBack() {
        grant(1);
        for (int i = 0; i < 2047; i++) {
            assertThat(run(new Put("k" + i, LARGEST_VALUE, NO_LEASE, 0)).status())
                    .isEqualTo(Status.OK);
        }

        assertThat(run(new Put("more", LARGEST_VALUE, NO_LEASE, 0)).status()).isEqualTo(Status.TOO_MANY_BYTES);
        assertThat(run(new Acquire(1, 1, "lock", LARGEST_VALUE)).status()).isEqualTo(Status.TOO_MANY_BYTES);
        assertThat(run(new Put("k0", LARGEST_VALUE, NO_LEASE, ANY_REVISION)).status())
                .isEqualTo(Status.OK);
        run(new Delete("k0", ANY_REVISION));
        assertThat(run(new Acquire(1, 2, "lock", LARGEST_VALUE)).status()).isEqualTo(Status.HELD);
        run(new Release(1, 2));
        assertThat(run(new Put("more", LARGEST_VALUE, NO_LEASE, 0)).status()).isEqualTo(Status.OK);
    }

    @Test
    void limitsAnAnswerByKeysAndByBytes() {
        for (int i = 0; i < Limits.MAX_ANSWER_KEYS; i++) {
            put("many/" + i, NO_LEASE);
        }
        assertThat(keys("many/")).hasSize(Limits.MAX_ANSWER_KEYS);
        put("many/more", NO_LEASE);
        for (int i = 0; i < 64; i++) {
            run(new Put("large/" + i, LARGEST_VALUE, NO_LEASE, 0));
        }

        assertThatThrownBy(() -> keys("many/"))
                .isInstanceOf(CoordinationException.class)
                .hasMessageContaining("10000 keys");
        assertThatThrownBy(() -> keys("large/")).isInstanceOf(CoordinationException.class);
    }

    @Test
    @Tag("soak")
    void limitsTheLeasesRequestsAndKeysOfTheGroup() {
        for (long lease = 1; lease <= Limits.MAX_LEASES; lease++) {
            assertThat(grant(lease)).isEqualTo(Status.OK);
            assertThat(acquire(lease, 1, "l" + lease)).isEqualTo(Status.HELD);
        }
        for (int i = 0; i < Limits.MAX_KEYS; i++) {
            assertThat(put("k" + i, NO_LEASE)).isEqualTo(Status.OK);
        }

        assertThat(grant(Limits.MAX_LEASES + 1L)).isEqualTo(Status.TOO_MANY_LEASES);
        assertThat(acquire(1, 2, "more")).isEqualTo(Status.TOO_MANY_REQUESTS);
        assertThat(put("more", NO_LEASE)).isEqualTo(Status.TOO_MANY_KEYS);
    }

    static byte[] bytesOf(SnapshotWriter writer) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        writer.writeTo(out);
        return out.toByteArray();
    }

    private Reply run(Operation operation) {
        return machine.execute(operation, ++index, time);
    }

    private Status grant(long lease) {
        return run(new Grant(lease, 1000)).status();
    }

    private Status put(String key, long lease) {
        return run(new Put(key, "", lease, ANY_REVISION)).status();
    }

    private Status acquire(long lease, long number, String name) {
        return run(new Acquire(lease, number, name, "")).status();
    }

    private Reply status(long lease, long number) {
        return Reply.decode(machine.query(new Query.RequestStatus(lease, number).encode()));
    }

    private List<String> keys(String prefix) {
        return Listing.decode(machine.query(new Query.Scan(prefix).encode())).stream()
                .map(KeyValue::key)
                .toList();
    }
}
