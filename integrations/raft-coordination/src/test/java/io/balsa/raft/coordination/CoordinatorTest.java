package io.balsa.raft.coordination;

import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Applied;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.coordination.CoordinationException.Reason;
import io.balsa.raft.fixtures.RecordingSubscriber;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CoordinatorTest {

    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(3);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final Coordinator coordinator = cluster.connect();
    private final Lease lease = now(coordinator.lease(TIME_TO_LIVE));

    // --- leases ---

    @Test
    void aLeaseRenewsThreeTimesPerTimeToLive() {
        cluster.pass(9000);

        assertThat(lease.isValid()).isTrue();
        assertThat(cluster.sent).filteredOn(Operation.Renew.class::isInstance).hasSize(9);
    }

    @Test
    void validityCountsFromTheSendOfTheLastAcknowledgedRenewal() {
        CompletableFuture<Applied> slow = new CompletableFuture<>();
        cluster.onCommand = operation -> cluster.sent.size() == 2 ? slow : new CompletableFuture<>();
        CompletableFuture<Void> lost = lease.lost();

        cluster.pass(2500);
        slow.complete(now(cluster.apply(cluster.sent.get(1))));
        cluster.pass(1000 + 2700 - 20 - 2500 - 1);
        assertThat(lost).isNotDone();
        cluster.pass(1);

        assertThat(lost).isCompleted();
    }

    @Test
    void aLateReplyDoesNotReviveALease() {
        CompletableFuture<Applied> slow = new CompletableFuture<>();
        cluster.onCommand = operation -> slow;
        cluster.pass(1000);

        cluster.pause(1700);
        slow.complete(now(cluster.apply(cluster.sent.get(1))));

        assertThat(lease.isValid()).isFalse();
    }

    @Test
    void aLeaseSurvivesAnOutageOfHalfItsTimeToLive() {
        cluster.onCommand = operation -> failedFuture(new NotLeaderException(Optional.empty()));
        cluster.pass(999 + 1500);
        cluster.onCommand = cluster::apply;

        cluster.pass(3000);

        assertThat(lease.isValid()).isTrue();
    }

    @Test
    void aLossIsLoggedOnceWithItsCause() {
        cluster.onCommand = operation -> failedFuture(new NotLeaderException(Optional.of(Member.of(2, "local:2"))));

        cluster.pass(10_000);

        assertThat(cluster.warnings)
                .singleElement()
                .asString()
                .contains("is lost", "not the leader", "forwardProposals");
    }

    @Test
    void aBurstOfListsWaitsInTheCoordinatorAndHoldsUpNoOtherRead() {
        cluster.reads = 0;
        cluster.answersQueries = false;
        for (int i = 0; i < 1000; i++) {
            var _ = coordinator.list("");
        }
        assertThat(cluster.reads).isEqualTo(Connection.INITIAL_LISTS);

        cluster.answersQueries = true;

        assertThat(now(coordinator.get("key"))).isEmpty();
    }

    @Test
    void manySmallListsPassOverASlowLinkButLargeOnesStayFew() {
        now(coordinator.put("large", "x".repeat(20_000)));
        cluster.readMillis = 100;
        List<CompletableFuture<List<KeyValue>>> small =
                Stream.generate(() -> coordinator.list("small/")).limit(5000).toList();
        cluster.pass(30_000);
        assertThat(small).allSatisfy(list -> assertThat(list).isCompletedWithValue(List.of()));

        cluster.reads = 0;
        for (int i = 0; i < 1000; i++) {
            var _ = coordinator.list("large");
        }
        cluster.pass(250);

        assertThat(cluster.reads).isEqualTo(3 * Connection.INITIAL_LISTS);
    }

    @Test
    void aRevocationIsNotLoggedAsALoss() {
        lease.close();
        cluster.pass(10_000);

        assertThat(cluster.warnings).isEmpty();
    }

    @Test
    void aLeaseThatWasGrantedTooLateIsReplaced() {
        cluster.onCommand = operation -> {
            cluster.onCommand = cluster::apply;
            cluster.pause(2000);
            return cluster.apply(operation);
        };

        CompletableFuture<Lease> granted = coordinator.lease(TIME_TO_LIVE);
        cluster.pass(1000);

        assertThat(now(granted).isValid()).isTrue();
        assertThat(cluster.sent)
                .filteredOn(Operation.Grant.class::isInstance)
                .hasSize(3)
                .doesNotHaveDuplicates();
    }

    @Test
    void aClusterWithoutLogTimeRefusesLeases() {
        cluster.onCommand = operation -> CompletableFuture.completedFuture(
                new Applied(1, 1, Reply.of(Status.TIME_INACTIVE).encode()));

        assertThat(reasonOf(coordinator.lease(TIME_TO_LIVE))).isEqualTo(Reason.TIME_INACTIVE);
    }

    @Test
    void aLeaseThatTheServersDoNotKnowEndsWithItsRequests() {
        Hold hold = now(coordinator.lock("lock", lease, ""));
        CompletableFuture<Hold> waiter = coordinator.lock("lock", lease, "");

        now(cluster.apply(new Operation.Revoke(lease.id())));

        assertThat(reasonOf(waiter)).isEqualTo(Reason.LEASE_ENDED);
        assertThat(hold.lost()).isCompleted();
        assertThat(reasonOf(coordinator.put("a", "", lease))).isEqualTo(Reason.LEASE_ENDED);
        assertThat(reasonOf(coordinator.lock("lock", lease, ""))).isEqualTo(Reason.LEASE_ENDED);
    }

    @Test
    void completingTheFutureOfALossDoesNotEndTheLease() {
        lease.lost().complete(null);

        assertThat(lease.lost()).isNotDone();
    }

    // --- keys ---

    @Test
    void aWriteIsRetriedWhileItHadNoEffect() {
        cluster.onCommand = operation -> failedFuture(new NotLeaderException(Optional.empty()));
        CompletableFuture<Long> put = coordinator.put("a", "1");
        cluster.pass(500);
        cluster.onCommand = cluster::apply;

        cluster.pass(200);

        assertThat(now(coordinator.get("a"))).contains(new KeyValue("a", "1", now(put)));
    }

    @Test
    void aWriteWithAnUnknownOutcomeIsNotRepeated() {
        cluster.onCommand = operation -> failedFuture(new OutcomeUnknownException("leader lost"));

        CompletableFuture<?> write = coordinator.compareAndSet("a", 0, "1");
        cluster.pass(500);

        assertThat(failureOf(write)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(cluster.sent).filteredOn(Operation.Put.class::isInstance).hasSize(1);
    }

    @Test
    void requestsWithoutAReplyTimeOut() {
        cluster.onCommand = operation -> new CompletableFuture<>();
        cluster.answersQueries = false;

        CompletableFuture<?> write = coordinator.put("a", "1");
        CompletableFuture<?> read = coordinator.get("a");
        cluster.pass(30_000);

        assertThat(failureOf(write)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failureOf(read)).isInstanceOf(ProposalRefusedException.class);
    }

    @Test
    void aFollowerThatDoesNotForwardNamesTheSetting() {
        cluster.onCommand = operation -> failedFuture(new NotLeaderException(Optional.of(Member.of(2, "local:2"))));

        CompletableFuture<?> write = coordinator.put("a", "1");
        cluster.pass(30_000);

        assertThat(failureOf(write)).hasStackTraceContaining("forwardProposals");
    }

    @Test
    void invalidArgumentsThrowAtOnce() {
        List<Runnable> calls = List.of(
                () -> now(coordinator.get("")),
                () -> now(coordinator.put("\u00e9".repeat(257), "")),
                () -> now(coordinator.put("a", "v".repeat(Limits.MAX_VALUE_BYTES + 1))),
                () -> now(coordinator.put("a", "\uD83D")),
                () -> now(coordinator.list("\uDE00\uD83D")),
                () -> now(coordinator.compareAndSet("a", -1, "")),
                () -> now(coordinator.compareAndDelete("a", 0)),
                () -> now(coordinator.lock("", lease, "")),
                () -> now(coordinator.lease(Duration.ofMillis(499))),
                () -> now(coordinator.lease(Duration.ofSeconds(Long.MAX_VALUE))),
                () -> now(cluster.connect().put("a", "", lease)),
                () -> Coordinator.builder().maxClockDrift(Double.NaN),
                () -> Coordinator.builder().timeout(Duration.ZERO));

        calls.forEach(call -> assertThatIllegalArgumentException().isThrownBy(call::run));
    }

    @Test
    void pendingRequestsAreLimited() {
        List<CompletableFuture<Void>> watches = new ArrayList<>();
        RecordingSubscriber<Object> idle = new RecordingSubscriber<>();
        IntStream.range(1, Connection.MAX_PENDING)
                .forEach(i -> coordinator.watch("").subscribe(idle));
        watches.add(coordinator.watch("", list -> {}));

        assertThat(reasonOf(coordinator.get("a"))).isEqualTo(Reason.LIMIT_EXCEEDED);
        watches.get(0).cancel(false);
        assertThat(now(coordinator.get("a"))).isEmpty();
    }

    @Tag("long")
    @Test
    void aBurstOfWritesDoesNotStarveTheRenewals() {
        List<Runnable> backlog = new ArrayList<>();
        cluster.onCommand = operation -> {
            CompletableFuture<Applied> reply = new CompletableFuture<>();
            backlog.add(() -> reply.complete(now(cluster.apply(operation))));
            return reply;
        };
        String value = "x".repeat(60_000);

        List<CompletableFuture<Long>> writes = IntStream.range(0, 500)
                .mapToObj(i -> coordinator.put("key", value))
                .toList();
        while (!backlog.isEmpty()) {
            cluster.pass(10);
            backlog.remove(0).run();
        }

        assertThat(lease.isValid()).isTrue();
        assertThat(writes).map(CoordinatorTest::now).isSorted();
    }

    @Test
    void aBurstOfReadsLeavesRoomInTheChannel() {
        cluster.answersQueries = false;

        List<CompletableFuture<Optional<KeyValue>>> reads = IntStream.range(0, Window.MAX_REQUESTS + 1)
                .mapToObj(i -> coordinator.get("key"))
                .toList();
        cluster.answersQueries = true;
        reads.get(0).cancel(false);

        assertThat(now(reads.get(Window.MAX_REQUESTS))).isEmpty();
    }

    @Test
    void aWriteThatTimesOutBeforeItIsSentIsRefused() {
        fillTheWindow();
        CompletableFuture<Long> write = coordinator.put("key", "");

        cluster.pass(30_000);

        assertThat(failureOf(write)).isInstanceOf(ProposalRefusedException.class);
        assertThat(cluster.sent).noneMatch(Operation.Put.class::isInstance);
    }

    @Test
    void aFullWindowDoesNotDelayARelease() {
        Hold hold = now(coordinator.lock("held", lease, ""));
        fillTheWindow();

        assertThat(hold.release()).isCompleted();
    }

    @Test
    void closingSendsNoWaitingWrite() {
        fillTheWindow();
        CompletableFuture<Long> write = coordinator.put("key", "");
        cluster.sent.clear();

        coordinator.close();

        assertThat(write).isCompletedExceptionally();
        assertThat(cluster.sent).noneMatch(Operation.Put.class::isInstance).contains(new Operation.Revoke(lease.id()));
    }

    /** Sends lock requests that get no reply, and have no timeout. */
    private void fillTheWindow() {
        cluster.onCommand = operation ->
                operation instanceof Operation.Acquire ? new CompletableFuture<>() : cluster.apply(operation);
        assertThat(IntStream.range(0, Window.MAX_REQUESTS).mapToObj(i -> coordinator.lock("lock", lease, "")))
                .noneMatch(CompletableFuture::isDone);
    }

    // --- locks ---

    @Test
    void aHandoverIsOneCommandAndOneWakeUp() {
        Hold first = now(coordinator.lock("lock", lease, "a"));
        CompletableFuture<Hold> second = coordinator.lock("lock", lease, "b");
        CompletableFuture<Hold> third = coordinator.lock("lock", lease, "c");
        cluster.sent.clear();

        now(first.release());

        assertThat(now(second).token()).isGreaterThan(first.token());
        assertThat(now(coordinator.holder("lock")))
                .contains(new Holder("b", now(second).token()));
        assertThat(third).isNotDone();
        assertThat(cluster.sent).hasSize(1);
        assertThat(cluster.wakeUps).isEqualTo(1);
    }

    @Test
    void aWaiterGetsTheLockFromANodeThatRefusesWatches() {
        Hold first = now(coordinator.lock("lock", lease, ""));
        cluster.refusesWatches = true;
        CompletableFuture<Hold> second = coordinator.lock("lock", lease, "");
        cluster.pass(1000);

        first.close();
        cluster.pass(200);

        assertThat(now(second).isValid()).isTrue();
    }

    @Test
    void aHoldIsInvalidBeforeItsReleaseIsSent() {
        Hold hold = now(coordinator.lock("lock", lease, ""));
        CompletableFuture<Void> lost = hold.lost();
        List<Boolean> stillHeld = new ArrayList<>();
        cluster.onCommand = operation -> {
            stillHeld.add(hold.isValid() || !lost.isDone());
            return cluster.apply(operation);
        };

        hold.close();

        assertThat(stillHeld).containsExactly(false);
    }

    @Test
    void aReleaseIsRetriedBeyondTheTimeoutWhileTheLeaseLasts() {
        Hold hold = now(coordinator.lock("lock", lease, ""));
        cluster.onCommand = operation -> operation instanceof Operation.Release
                ? failedFuture(new IllegalStateException())
                : cluster.apply(operation);
        hold.release().cancel(false);
        cluster.pass(40_000);
        cluster.onCommand = cluster::apply;

        cluster.pass(200);

        assertThat(now(coordinator.holder("lock"))).isEmpty();
        assertThat(lease.isValid()).isTrue();
    }

    @Test
    void aCancelledWaiterLeavesTheQueue() {
        Hold hold = now(coordinator.lock("lock", lease, ""));

        coordinator.lock("lock", lease, "").cancel(false);
        hold.close();

        assertThat(now(coordinator.holder("lock"))).isEmpty();
        assertThat(cluster.openWatches()).isZero();
    }

    @Test
    void anAcquireThatArrivesAfterItsCancellationTakesNothing() {
        cluster.onCommand = operation ->
                operation instanceof Operation.Acquire ? new CompletableFuture<>() : cluster.apply(operation);

        coordinator.lock("lock", lease, "").cancel(false);
        now(cluster.apply(cluster.sent.get(1)));

        assertThat(now(coordinator.holder("lock"))).isEmpty();
    }

    @Test
    void aHoldThatArrivesAfterTheCancellationIsReleased() {
        List<Runnable> callbacks = new ArrayList<>();
        Coordinator slow =
                Coordinator.builder().callbackExecutor(callbacks::add).build(cluster, cluster);
        CompletableFuture<Lease> own = slow.lease(TIME_TO_LIVE);
        callbacks.remove(0).run();

        slow.lock("lock", now(own), "").cancel(false);
        callbacks.remove(0).run();

        assertThat(now(coordinator.holder("lock"))).isEmpty();
    }

    @Test
    void anOvertakenAcquireIsSentAgain() {
        CompletableFuture<Applied> slow = new CompletableFuture<>();
        cluster.onCommand = operation -> slow;
        CompletableFuture<Hold> first = coordinator.lock("first", lease, "");
        cluster.onCommand = cluster::apply;
        now(coordinator.lock("second", lease, ""));

        slow.complete(now(cluster.apply(cluster.sent.get(1))));

        assertThat(now(first).isValid()).isTrue();
    }

    @Test
    void aRejectingExecutorLosesNoCallback() {
        Coordinator rejecting = Coordinator.builder()
                .callbackExecutor(task -> {
                    throw new RejectedExecutionException();
                })
                .build(cluster, cluster);

        assertThat(rejecting.get("a")).isCompleted();
    }

    // --- watches and closing ---

    @Test
    void aWatchSkipsToTheLatestListWhenDemandReturns() {
        RecordingSubscriber<Object> recorder = new RecordingSubscriber<>();
        coordinator.watch("a").subscribe(recorder);
        recorder.subscription().request(1);
        now(coordinator.put("a", "1"));
        long revision = now(coordinator.put("a", "2"));

        recorder.subscription().request(Long.MAX_VALUE);
        recorder.subscription().request(Long.MAX_VALUE);
        now(coordinator.put("b", "1"));
        cluster.pass(10_000);
        now(coordinator.delete("a"));

        assertThat(recorder.errors).isEmpty();
        assertThat(recorder.items()).containsExactly(List.of(), List.of(new KeyValue("a", "2", revision)), List.of());
    }

    @Test
    void aWatchFailsOnDemandThatIsNotPositive() {
        RecordingSubscriber<Object> recorder = new RecordingSubscriber<>();
        coordinator.watch("a").subscribe(recorder);

        recorder.subscription().request(0);

        assertThat(recorder.items()).isEmpty();
        assertThat(recorder.errors).singleElement().isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aPartitionedWatchFails() {
        CompletableFuture<Void> watch = coordinator.watchHolder("lock", holder -> {});
        cluster.answersQueries = false;

        cluster.pass(36_000);

        assertThat(failureOf(watch)).isInstanceOf(ProposalRefusedException.class);
    }

    @Test
    void aListenerThatThrowsEndsItsWatch() {
        RuntimeException bug = new IllegalStateException();

        CompletableFuture<Void> watch = coordinator.watch("", list -> {
            throw bug;
        });

        assertThat(failureOf(watch)).isSameAs(bug);
        assertThat(cluster.openWatches()).isZero();
    }

    @Test
    void closingEndsEverything() {
        now(coordinator.put("a", "", lease));
        Hold hold = now(coordinator.lock("lock", lease, ""));
        CompletableFuture<Hold> waiter = coordinator.lock("lock", lease, "");
        CompletableFuture<Void> watch = coordinator.watch("", list -> {});
        cluster.onCommand =
                operation -> operation instanceof Operation.Put ? new CompletableFuture<>() : cluster.apply(operation);
        CompletableFuture<Long> write = coordinator.put("b", "");

        coordinator.close();
        coordinator.close();
        cluster.sent.clear();
        cluster.pass(10_000);

        assertThat(hold.isValid()).isFalse();
        assertThat(watch).isCompleted();
        assertThat(failureOf(write)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(List.of(waiter, coordinator.get("a"), coordinator.put("a", ""), coordinator.watch("", list -> {})))
                .allMatch(future -> reasonOf(future) == Reason.CLOSED);
        assertThat(cluster.sent).isEmpty();
        assertThat(cluster.openWatches()).isZero();
    }

    @Test
    void closingRevokesAtOnceAndWaitsForEarlierRevocations() {
        now(coordinator.put("a", "", now(coordinator.lease(TIME_TO_LIVE))));
        cluster.onCommand = operation -> new CompletableFuture<>();
        lease.close();
        cluster.onCommand = cluster::apply;

        List<CompletableFuture<Void>> revocations = coordinator.beginClose();

        assertThat(revocations).map(CompletableFuture::isDone).containsExactly(false, true);
        assertThat(now(cluster.connect().list(""))).isEmpty();
    }

    @Test
    void closingOnAnInterruptedThreadStillWaitsForTheRevocations() {
        CompletableFuture<Applied> reply = new CompletableFuture<>();
        cluster.onCommand = operation -> reply;
        CompletableFuture<Void> revoked = lease.revoke();
        CompletableFuture<Boolean> stillInterrupted = new CompletableFuture<>();
        Thread closer = new Thread(() -> {
            Thread.currentThread().interrupt();
            coordinator.close();
            stillInterrupted.complete(Thread.interrupted());
        });

        closer.start();
        await().until(() -> closer.getState() != Thread.State.RUNNABLE);
        reply.complete(now(cluster.apply(new Operation.Revoke(lease.id()))));

        assertThat(stillInterrupted.join()).isTrue();
        assertThat(revoked).isCompleted();
    }

    private static <T> T now(CompletableFuture<T> future) {
        assertThat(future).isDone();
        return future.join();
    }

    private static Throwable failureOf(CompletableFuture<?> future) {
        return now(future.handle((value, failure) -> failure));
    }

    private static Reason reasonOf(CompletableFuture<?> future) {
        return ((CoordinationException) failureOf(future)).reason();
    }
}
