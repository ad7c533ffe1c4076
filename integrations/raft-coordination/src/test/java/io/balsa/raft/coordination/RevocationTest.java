package io.balsa.raft.coordination;

import static io.balsa.raft.coordination.CoordinationStateMachineTest.bytesOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.coordination.Operation.Acquire;
import io.balsa.raft.coordination.Operation.EndRenewals;
import io.balsa.raft.internal.shared.call.Call;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An operator's revocation. Lease 1 holds a lock, for which 2 and 3 wait, and lease n expires at 1 + 1000 n. */
class RevocationTest {

    private final CoordinationStateMachine machine = new CoordinationStateMachine();
    private long index;
    private long time = 1;
    private int level = 4;

    @BeforeEach
    void queueThreeLeases() {
        for (long lease = 1; lease <= 3; lease++) {
            run(new Operation.Grant(lease, 1000 * lease));
            run(new Acquire(lease, 1, "lock", ""));
        }
        time = 401;
    }

    @Test
    void theLockPassesOnlyAtTheDeadline() {
        assertThat(run(new EndRenewals(1))).isEqualTo(new Reply(Status.OK, 600));
        run(new Operation.Renew(1));

        machine.advance(1000);
        assertThat(statusOf(2)).isEqualTo(Status.QUEUED);
        machine.advance(1001);

        assertThat(statusOf(2)).isEqualTo(Status.HELD);
        assertThat(run(new EndRenewals(1)).status()).isEqualTo(Status.LEASE_ENDED);
    }

    @Test
    void theOwnerIsRefusedEvenAfterARestore() throws IOException {
        run(new EndRenewals(1));

        machine.restore(new ByteArrayInputStream(snapshot()));

        assertThat(List.of(
                        run(new Operation.Renew(1)),
                        run(new Operation.Put("key", "", 1, 0)),
                        run(new Acquire(1, 1, "lock", "")),
                        run(new Acquire(1, 2, "other", ""))))
                .containsOnly(Reply.of(Status.LEASE_ENDED));
    }

    @Test
    void aRevokedWaiterLeavesTheQueueAndARevokedHolderCanRelease() {
        run(new EndRenewals(1));
        run(new EndRenewals(2));

        run(new Operation.Release(1, 1));

        assertThat(statusOf(2)).isEqualTo(Status.LEASE_ENDED);
        assertThat(statusOf(3)).isEqualTo(Status.HELD);
    }

    @Test
    void belowLevelFourItIsAnUnknownCommand() throws IOException {
        level = 3;
        byte[] before = snapshot();

        assertThat(run(new EndRenewals(2))).isEqualTo(Reply.of(Status.MALFORMED));
        assertThat(snapshot()).isEqualTo(before);
    }

    @Test
    void theSnapshotReturnsToVersionOneWhenTheLeaseEnds() throws IOException {
        run(new EndRenewals(1));

        machine.advance(1001);

        assertThat(snapshot()).startsWith(0x42, 0x43, 0x4f, 0x4f, 0, 0, 0, 1);
    }

    static Reply atLevel(int libraryLevel, Supplier<Reply> command) {
        Call.ofCommand(libraryLevel).enter();
        try {
            return command.get();
        } finally {
            Call.leave(Call.NONE);
        }
    }

    private Reply run(Operation operation) {
        return atLevel(level, () -> machine.execute(operation, ++index, time));
    }

    private Status statusOf(long lease) {
        return Reply.decode(machine.query(new Query.RequestStatus(lease, 1).encode()))
                .status();
    }

    private byte[] snapshot() throws IOException {
        return bytesOf(machine.snapshot().orElseThrow());
    }
}
