package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Applied;
import io.balsa.raft.Command;
import io.balsa.raft.CommandValidator;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.TimedStateMachine;
import io.balsa.raft.internal.shared.adapter.HeapShortageException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands hold their part of the budget while they are validated, and a lack of memory does not make them invalid. */
final class ValidationMemoryTest {

    private static final int LARGE_BYTES = 5 << 20;

    @AutoClose
    private final SteppedCluster cluster = new SteppedCluster(
            3,
            RaftConfig.builder()
                    .forwardProposals(true)
                    .maxCommandBytes(LARGE_BYTES)
                    .maxPendingBytes(LARGE_BYTES)
                    .build());

    private final long leader = cluster.awaitLeader();
    private final long follower = cluster.follower();

    @ParameterizedTest
    @ValueSource(ints = {3 << 20, LARGE_BYTES})
    @Tag("long")
    void aCommandThatDoesNotFitBesideOneInValidationIsRefusedUnvalidated(int size) {
        AtomicInteger validations = new AtomicInteger();
        List<CompletableFuture<Applied>> meanwhile = new ArrayList<>();
        cluster.validators.put(leader, command -> {
            if (validations.incrementAndGet() == 1) {
                meanwhile.add(cluster.node(leader).propose(new byte[size]));
                meanwhile.add(cluster.node(leader).propose(new byte[LARGE_BYTES + 1]));
            }
        });

        var first = cluster.node(leader).propose(new byte[size]);

        cluster.assertRefused(meanwhile.get(0), Reason.OVERLOADED);
        cluster.assertRefused(meanwhile.get(1), Reason.TOO_LARGE);
        assertThat(validations).hasValue(1);
        assertThat(first).isCompleted();
        cluster.assertNothingWaits();
    }

    @Test
    void anInvalidCommandReleasesItsBytes() {
        assertRefusal(new IllegalArgumentException("bad"), Reason.INVALID);
    }

    @Test
    void anExhaustedHeapIsOverloadEvenAsACause() {
        assertRefusal(new IllegalArgumentException("cannot decode", new OutOfMemoryError("test")), Reason.OVERLOADED);
    }

    @Test
    void onlyACommandThatExhaustsTheHeapAgainIsRefusedForGood() {
        cluster.validators.put(leader, command -> {
            throw new OutOfMemoryError("test");
        });

        for (Reason reason : List.of(Reason.OVERLOADED, Reason.TOO_LARGE, Reason.TOO_LARGE)) {
            cluster.assertRefused(cluster.node(leader).propose(new byte[] {1}), reason);
            cluster.assertRefused(cluster.node(leader).propose(new byte[] {2}), reason);
            cluster.assertRefused(cluster.node(follower).propose(new byte[] {3}), reason);
        }
    }

    @Test
    @Tag("long")
    void twoUnrelatedShortagesDoNotRefuseARecurringCommandForGood() {
        cluster.validators.put(leader, command -> {
            throw new OutOfMemoryError("test");
        });
        cluster.assertRefused(cluster.node(leader).propose(new byte[] {1}), Reason.OVERLOADED);

        cluster.advance(Duration.ofMinutes(6));

        cluster.assertRefused(cluster.node(leader).propose(new byte[] {1}), Reason.OVERLOADED);
    }

    @ParameterizedTest
    @ValueSource(ints = {100_000, LARGE_BYTES})
    void isRenewalDoesNotGetACommandThatValidationRefuses(int size) {
        AtomicInteger calls = new AtomicInteger();
        class Leases implements TimedStateMachine, CommandValidator {
            @Override
            public void validate(ByteBuffer command) {
                throw new HeapShortageException(Reason.TOO_LARGE, "never fits");
            }

            @Override
            public boolean isRenewal(ByteBuffer command) {
                calls.incrementAndGet();
                return false;
            }

            @Override
            public byte[] apply(Command command) {
                return new byte[0];
            }

            @Override
            public long nextDeadline() {
                return NO_DEADLINE;
            }

            @Override
            public void advance(long now) {}
        }
        try (SteppedCluster timed = new SteppedCluster(
                SteppedNode.voters(1),
                RaftConfig.builder().maxCommandBytes(LARGE_BYTES).build(),
                parts -> SteppedNode.replacing(parts, new Leases(), parts.options()))) {
            timed.assertRefused(timed.node(timed.awaitLeader()).propose(new byte[size]), Reason.TOO_LARGE);
        }

        assertThat(calls).hasValue(0);
    }

    @Test
    void aCodecsShortageOfHeapKeepsItsReason() {
        assertRefusal(new HeapShortageException(Reason.TOO_LARGE, "never fits"), Reason.TOO_LARGE);
        assertRefusal(new HeapShortageException(Reason.OVERLOADED, "fits later"), Reason.OVERLOADED);
    }

    private void assertRefusal(RuntimeException thrown, Reason reason) {
        cluster.validators.put(leader, command -> {
            throw thrown;
        });

        cluster.assertRefused(cluster.node(leader).propose(new byte[100_000]), reason);
        cluster.assertRefused(cluster.node(follower).propose(new byte[100_000]), reason);

        cluster.assertNothingWaits();
    }

    @Test
    void aForwardedCommandHoldsItsBytesWhileItsValidationOutlastsTheLeadership() {
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        cluster.validators.put(leader, command -> mayEnd.join());
        try {
            var _ = cluster.node(follower).propose(new byte[LARGE_BYTES]);
            cluster.settle();

            cluster.loses = message -> true;
            cluster.advance(Duration.ofSeconds(5));

            assertThat(cluster.node(leader).status().isLeader()).isFalse();
            assertThat(cluster.server(leader).running().pendingBytes()).isGreaterThanOrEqualTo(LARGE_BYTES);
        } finally {
            mayEnd.complete(true);
        }
        await().until(() -> cluster.server(leader).running().pendingBytes() == 0);
    }
}
