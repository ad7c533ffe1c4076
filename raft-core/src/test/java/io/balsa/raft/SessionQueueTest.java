package io.balsa.raft;

import static io.balsa.raft.RaftSession.MAX_UNACKNOWLEDGED;
import static io.balsa.raft.SessionCluster.notLeader;
import static io.balsa.raft.SessionCluster.unknown;
import static io.balsa.raft.internal.node.SteppedNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.junit.jupiter.api.Named.named;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.balsa.raft.internal.shared.support.CurrentCaller;
import io.balsa.raft.internal.shared.support.OwnedFuture;
import io.balsa.raft.internal.shared.support.SessionQueues;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("SessionQueueTest: Beyond its window, a session")
@Timeout(60)
class SessionQueueTest {

    private static final Duration LIMIT = Duration.ofSeconds(1);
    private static final int IMPORT_COMMANDS = 2000;
    private static final int HARMING_COMMANDS = 2;
    private static final byte[] LARGE = new byte[10 << 20];
    private static final int LARGE_AT_ONCE =
            Math.max(1, SessionQueues.MAX_SESSION_BYTES / (LARGE.length + SessionQueues.COMMAND_OVERHEAD_BYTES));

    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    private record Request(byte[] bytes, CompletableFuture<byte[]> reply) {}

    private final SessionCluster cluster = new SessionCluster();
    private final Deque<Request> inFlight = new ArrayDeque<>();
    private final RaftSession session = open(SessionRetry.never());
    private long nowNanos;

    @Test
    @Tag("long")
    void appliesABurstOnceAndInOrder() {
        List<CompletableFuture<Applied>> burst = propose(session, 3000);
        assertThat(inFlight).hasSize(MAX_UNACKNOWLEDGED);

        replyToAll();

        assertThat(burst).allSatisfy(answer -> assertThat(answer).isCompleted());
        assertThat(cluster.ran).isEqualTo(names(3000));
        assertThat(session.unresolved()).isEmpty();
    }

    @Test
    @Tag("long")
    void sendsALongQueueWithoutRecursionIfRepliesComeAtOnce() {
        List<CompletableFuture<Applied>> burst = propose(session, 20_000);
        session.moveTo(cluster::propose);

        replyToAll();

        assertThat(burst).allMatch(answer -> answer.isDone() && !answer.isCompletedExceptionally());
        assertThat(cluster.ran).hasSize(20_000).doesNotHaveDuplicates();
    }

    @Test
    void letsNoCommandOfACallbackOvertakeTheQueue() {
        propose(session, MAX_UNACKNOWLEDGED);
        var _ = session.propose(bytes("a")).thenCompose(applied -> session.propose(bytes("c")));
        var unusedToo = session.propose(bytes("b"));
        session.moveTo(cluster::propose);

        while (!inFlight.isEmpty()) {
            reply(inFlight.removeLast());
        }

        assertThat(cluster.ran).endsWith("a", "b", "c");
    }

    @Test
    void refusesWhatExceedsItsBoundInBytesUntilSpaceIsFreed() {
        propose(session, MAX_UNACKNOWLEDGED);
        byte[] part = new byte[SessionQueues.MAX_SESSION_BYTES / 16 - SessionQueues.COMMAND_OVERHEAD_BYTES];
        List<CompletableFuture<Applied>> queued =
                IntStream.range(0, 16).mapToObj(i -> session.propose(part)).toList();

        assertOverloaded(session.propose(new byte[0]));
        queued.get(1).cancel(false);

        assertThat(session.propose(part)).isNotDone();
        assertThat(queued.get(15)).isNotDone();
    }

    @Test
    void queuesLargeCommandsApartFromTheOthers() {
        var _ = queueOne(session);

        List<CompletableFuture<Applied>> large = proposeLarge(LARGE_AT_ONCE);

        assertThat(large).noneMatch(CompletableFuture::isDone);
        assertOverloaded(session.propose(LARGE));
        assertThat(session.propose(new byte[4 << 20])).isNotDone();
    }

    @Tag("long")
    @Test
    void holdsBackTheLargeCommandsThatANodeWouldRefuse() {
        List<CompletableFuture<Applied>> large = proposeLarge(LARGE_AT_ONCE + 2);
        CompletableFuture<Applied> small = session.propose(bytes("small"));
        assertThat(inFlight).hasSize(LARGE_AT_ONCE + 1);

        large.get(LARGE_AT_ONCE).cancel(false);
        replyToAll();

        assertThat(small).isCompleted();
        assertThat(large.get(LARGE_AT_ONCE + 1)).isCompleted();
        assertThat(cluster.ran.size()).isEqualTo(LARGE_AT_ONCE + 2);
        assertThat(session.unresolved()).isEmpty();
    }

    @Test
    @Tag("long")
    void sendsTheNextLargeCommandWhenOneIsOutOfRetries() {
        proposeLarge(LARGE_AT_ONCE + 1);

        inFlight.removeFirst().reply().completeExceptionally(unknown());

        assertThat(inFlight).hasSize(LARGE_AT_ONCE);
    }

    private List<CompletableFuture<Applied>> proposeLarge(int count) {
        return IntStream.range(0, count).mapToObj(i -> session.propose(LARGE)).toList();
    }

    @Test
    void neverSendsACommandThatWasCancelledOrHasTimedOut() {
        propose(session, MAX_UNACKNOWLEDGED);
        session.propose(bytes("cancelled")).cancel(false);
        session.propose(bytes("timed out")).completeExceptionally(new TimeoutException());
        CompletableFuture<Applied> last = session.propose(bytes("last"));

        replyToAll();

        assertThat(last).isCompleted();
        assertThat(cluster.ran).hasSize(MAX_UNACKNOWLEDGED + 1).endsWith("last");
        assertThat(session.unresolved()).isEmpty();
    }

    @Test
    void failsItsQueueWhenItIsEnded() {
        CompletableFuture<Applied> queued = queueOne(session);

        var _ = session.end();

        assertExpired(queued);
        assertThat(session.unresolved()).hasSize(MAX_UNACKNOWLEDGED);
    }

    @Test
    void failsItsQueueWhenItLearnsThatItHasExpired() {
        CompletableFuture<Applied> queued = queueOne(session);
        cluster.skip(10_000_000);

        reply(inFlight.removeLast());

        assertExpired(queued);
    }

    @Test
    void failsItsQueueWhenAKeepAliveFindsItExpired() {
        CompletableFuture<Applied> queued = queueOne(session);
        cluster.skip(10_000_000);

        var _ = session.keepAlive();
        reply(inFlight.removeLast());

        assertExpired(queued);
    }

    @Test
    void givesAQueuedCommandAllItsAttempts() {
        RaftSession retrying = open(SessionRetry.times(3));
        CompletableFuture<Applied> queued = queueOne(retrying);
        retrying.moveTo(cluster::propose);
        cluster.lose(notLeader()).loseTheAnswer(unknown());

        replyToAll();

        assertThat(queued).isCompleted();
        assertThat(cluster.ran).containsOnlyOnce("queued");
    }

    @Test
    void refusesItsQueueForACommandThatIsOutOfRetriesAndAbandonsThatOneForALaterOne() {
        CompletableFuture<Applied> queued = queueOne(session);
        Request lost = inFlight.removeFirst();
        lost.reply().completeExceptionally(unknown());
        assertOverloaded(queued);
        assertThat(session.unresolved()).containsKey(1L);
        replyToAll();

        CompletableFuture<Applied> later = session.propose(bytes("later"));
        replyToAll();
        reply(lost);

        assertThat(later).isCompleted();
        assertThat(cluster.ran).as("a late copy of the abandoned command").doesNotContain("0");
        assertThat(session.resolve(1))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(OutcomeUnknownException.class);
        session.abandon(1);
    }

    @Test
    void keepsACommandThatIsOutOfRetriesUntilANewOneNeedsItsPlace() {
        propose(session, MAX_UNACKNOWLEDGED);
        inFlight.removeFirst().reply().completeExceptionally(unknown());
        replyToAll();
        assertThat(session.unresolved()).containsOnlyKeys(1L);

        CompletableFuture<Applied> later = session.propose(bytes("later"));
        replyToAll();

        assertThat(later).isCompleted();
        assertThat(session.unresolved()).isEmpty();
    }

    @Test
    void sendsNoQueuedCommandThatWouldMissItsDeadline() {
        CompletableFuture<Applied> patient = queueOne(session).orTimeout(1, TimeUnit.DAYS);
        var _ = session.propose(bytes("hurried")).orTimeout(0, TimeUnit.SECONDS);

        replyToAll();

        assertThat(patient).isCompleted();
        assertThat(cluster.ran).doesNotContain("hurried");
    }

    @Test
    void keepsItsQueueIfACallbackResolvesThatCommand() {
        var _ = session.propose(bytes("oldest")).exceptionallyCompose(failure -> session.resolve(1));
        CompletableFuture<Applied> queued = queueOne(session);

        inFlight.removeFirst().reply().completeExceptionally(unknown());
        replyToAll();

        assertThat(queued).isCompleted();
        assertThat(cluster.ran).containsOnlyOnce("oldest");
    }

    @Test
    void isResumedWithItsQueuedCommands() {
        propose(session, 3000);
        cluster.apply(inFlight.getFirst().bytes());
        inFlight.clear();
        RaftSession resumed = RaftSession.resume(
                this::hold, session.id(), session.nextSequence(), session.unresolved(), SessionRetry.never());

        List<CompletableFuture<Applied>> answers =
                resumed.unresolved().keySet().stream().map(resumed::resolve).toList();
        replyToAll();

        assertThat(answers).allSatisfy(answer -> assertThat(answer).isCompleted());
        assertThat(cluster.ran).isEqualTo(names(3000));
    }

    @Test
    void keepsAResumedCommandUnresolvedIfItIsCancelledInTheQueue() {
        propose(session, MAX_UNACKNOWLEDGED + 1);
        RaftSession resumed = RaftSession.resume(
                this::hold, session.id(), session.nextSequence(), session.unresolved(), SessionRetry.never());
        var _ = resumed.resolve(1);

        resumed.resolve(MAX_UNACKNOWLEDGED + 1).cancel(false);

        assertThat(resumed.unresolved()).containsKey(MAX_UNACKNOWLEDGED + 1L);
        assertThat(resumed.resolve(MAX_UNACKNOWLEDGED + 1)).isNotDone();
    }

    @Test
    void refusesAWaitOnTheThreadThatMustMoveTheQueue() {
        session.moveTo(request -> {
            OwnedFuture<byte[]> reply = new OwnedFuture<>();
            reply.setOwner(awaited -> true);
            return reply;
        });

        CompletableFuture<Applied> queued = queueOne(session);

        assertThatIllegalStateException().isThrownBy(queued::get).withMessageContaining("would never end");
    }

    @Test
    @Tag("long")
    void keepsTheOrderOfEachOfManyThreads() throws Exception {
        ExecutorService applier = Executors.newSingleThreadExecutor();
        ExecutorService callers = Executors.newCachedThreadPool();
        try {
            session.moveTo(request -> CompletableFuture.supplyAsync(() -> cluster.apply(request), applier));
            List<CompletableFuture<Void>> threads = new ArrayList<>();
            for (String name : List.of("a", "b", "c", "d")) {
                threads.add(
                        CompletableFuture.runAsync(() -> proposeAll(name, 3000).join(), callers));
            }

            for (CompletableFuture<Void> thread : threads) {
                thread.get(30, TimeUnit.SECONDS);
            }

            for (String name : List.of("a", "b", "c", "d")) {
                assertThat(cluster.ran.stream()
                                .filter(command -> command.startsWith(name))
                                .map(command -> command.substring(1)))
                        .isEqualTo(names(3000));
            }
        } finally {
            applier.shutdownNow();
            callers.shutdownNow();
        }
    }

    @Test
    void refusesOnlyTheCommandsThatHaveWaitedBeyondMaxQueueDelay() {
        RaftSession limited = openHarmed(SessionRetry.never());
        CompletableFuture<Applied> late = queueOne(limited);
        nowNanos += LIMIT.toNanos();
        CompletableFuture<Applied> timely = limited.propose(bytes("timely"));
        assertThat(late).isNotDone();

        nowNanos++;
        replyToAll();

        assertOverloaded(late);
        assertThat(timely).isCompleted();
        assertThat(cluster.ran)
                .hasSize(HARMING_COMMANDS + MAX_UNACKNOWLEDGED + 1)
                .doesNotContain("queued");
    }

    @Test
    void keepsLateCommandsAndTheirRetriesUntilItSeesHarm() {
        RaftSession limited = openAt(limits(LIMIT, 1 << 20), SessionRetry.times(5));
        List<CompletableFuture<Applied>> all = new ArrayList<>(propose(limited, 2000));
        nowNanos += Duration.ofMinutes(1).toNanos();
        all.add(limited.propose(bytes("held up")));

        inFlight.removeLast().reply().completeExceptionally(busy());
        replyToAll();

        assertThat(all).allMatch(SessionQueueTest::hasSucceeded);
    }

    static Stream<Arguments> waysToGiveUp() {
        List<Named<Consumer<CompletableFuture<?>>>> ways = List.of(
                named("cancel", future -> future.cancel(false)),
                named("orTimeout", future -> awaitEnd(future.orTimeout(0, TimeUnit.SECONDS))),
                named("completeOnTimeout", future -> awaitEnd(future.completeOnTimeout(null, 0, TimeUnit.SECONDS))),
                named("completeExceptionally", future -> future.completeExceptionally(new IllegalStateException())),
                named("completeAsync", future -> awaitEnd(future.completeAsync(() -> null, Runnable::run))),
                named("obtrudeValue", future -> future.obtrudeValue(null)),
                named("obtrudeException", future -> future.obtrudeException(new IllegalStateException())));
        return ways.stream().flatMap(way -> Stream.of(arguments(way, 1), arguments(way, MAX_UNACKNOWLEDGED)));
    }

    private static void awaitEnd(CompletableFuture<?> future) {
        future.handle((value, failure) -> true).join();
    }

    @ParameterizedTest
    @MethodSource("waysToGiveUp")
    void refusesLateCommandsOnceACallerGivesUpOnALateCommand(Consumer<CompletableFuture<?>> giveUp, int position) {
        RaftSession limited = openAt(limits(LIMIT, 1 << 20), SessionRetry.never());
        List<CompletableFuture<Applied>> all = propose(limited, MAX_UNACKNOWLEDGED + 2);
        nowNanos += 2 * LIMIT.toNanos();

        giveUp.accept(all.get(position));
        reply(inFlight.removeLast());

        assertOverloaded(all.get(MAX_UNACKNOWLEDGED + 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, IMPORT_COMMANDS - 1})
    void seesNoHarmInACancellationBeforeTheCommandIsLate(int position) {
        RaftSession limited = openAt(limits(LIMIT, 1 << 20), SessionRetry.never());
        List<CompletableFuture<Applied>> all = new ArrayList<>(propose(limited, IMPORT_COMMANDS));

        all.remove(position).cancel(false);
        nowNanos += 2 * LIMIT.toNanos();
        replyToAll();

        assertThat(all).allMatch(SessionQueueTest::hasSucceeded);
    }

    @Test
    void seesNoHarmInItsOwnFailuresNorInACancellationAfterTheResult() {
        RaftSession limited = openAt(limits(LIMIT, 1 << 20), SessionRetry.never());
        List<CompletableFuture<Applied>> all = propose(limited, IMPORT_COMMANDS);
        nowNanos += 2 * LIMIT.toNanos();

        inFlight.removeLast().reply().completeExceptionally(notLeader());
        reply(inFlight.removeLast());
        all.get(MAX_UNACKNOWLEDGED - 2).cancel(false);
        replyToAll();

        assertThat(all.subList(MAX_UNACKNOWLEDGED, all.size())).allMatch(SessionQueueTest::hasSucceeded);
    }

    @ParameterizedTest
    @ValueSource(ints = {9, 11})
    void stopsRefusingAfterTenSecondsWithoutALateCommandOnAnyNodesClock(int seconds) {
        RaftSession harmed = openHarmed(SessionRetry.never());
        harmed.moveTo(channelTo(new SessionQueues(LIMIT, () -> nowNanos + Long.MAX_VALUE, 1 << 20)));
        CompletableFuture<Applied> late = queueOne(harmed);

        nowNanos += Duration.ofSeconds(seconds).toNanos();
        replyToAll();

        assertThat(hasSucceeded(late)).isEqualTo(seconds > 10);
    }

    @Test
    @Tag("long")
    void neverRefusesAnImportThatBoundsItsOpenCommands() {
        RaftSession limited = openAt(limits(LIMIT, 1 << 24), SessionRetry.never());
        List<CompletableFuture<Applied>> all = new ArrayList<>();

        for (int second = 0; second < 120; second++) {
            if (second % 20 < 13) {
                all.addAll(propose(limited, 5000 - (all.size() - cluster.ran.size())));
            }
            serve(Duration.ofSeconds(1), 200);
        }
        replyToAll();

        assertThat(all).allMatch(SessionQueueTest::hasSucceeded);
    }

    @Test
    @Tag("long")
    void keepsTheWaitShortUnderAnOverloadWhoseCallersNeverGiveUp() {
        RaftSession limited = openAt(limits(LIMIT, 1 << 24), SessionRetry.never());
        List<Long> waits = new ArrayList<>();

        for (int tenth = 0; tenth < 400; tenth++) {
            long sinceNanos = nowNanos;
            for (CompletableFuture<Applied> answer : propose(limited, 200)) {
                var _ = answer.thenRun(() -> {
                    if (nowNanos > Duration.ofSeconds(15).toNanos()) {
                        waits.add(nowNanos - sinceNanos);
                    }
                });
            }
            serve(Duration.ofMillis(100), 100);
        }

        assertThat(waits).hasSize(25_000).allMatch(nanos -> nanos < 3 * LIMIT.toNanos());
    }

    private void serve(Duration time, int commands) {
        nowNanos += time.toNanos();
        for (int i = 0; i < commands; i++) {
            reply(inFlight.removeFirst());
        }
    }

    private static boolean hasSucceeded(CompletableFuture<Applied> answer) {
        return answer.isDone() && !answer.isCompletedExceptionally();
    }

    @Test
    void waitsWithoutMaxQueueDelay() {
        CompletableFuture<Applied> queued = queueOne(openAt(limits(Duration.ZERO, 1 << 20), SessionRetry.never()));

        nowNanos += Duration.ofHours(1).toNanos();
        replyToAll();

        assertThat(queued).isCompleted();
    }

    @Test
    void refusesALateCommandDuringAnOutage() {
        CompletableFuture<Applied> late = queueOne(openHarmed(SessionRetry.times(5)));
        nowNanos += 2 * LIMIT.toNanos();

        inFlight.removeFirst().reply().completeExceptionally(new OutcomeUnknownException("lost"));

        assertOverloaded(late);
    }

    @Test
    void endsTheRetriesOfALateCommandAlthoughNothingIsQueued() {
        CompletableFuture<Applied> late = openHarmed(SessionRetry.times(5)).propose(bytes("late"));
        nowNanos += 2 * LIMIT.toNanos();

        inFlight.removeLast().reply().completeExceptionally(busy());

        assertOverloaded(late);
        assertThat(inFlight).isEmpty();
    }

    @Test
    void doesNotResendACommandThatBecameLateDuringItsBackoff() {
        CompletableFuture<Void> backoff = new CompletableFuture<>();
        CompletableFuture<Applied> late = openHarmed(
                        (channel, attempts, failure) -> Optional.of(backoff.thenApply(elapsed -> channel)))
                .propose(bytes("late"));
        inFlight.removeLast().reply().completeExceptionally(busy());
        assertThat(late).isNotDone();

        nowNanos += 2 * LIMIT.toNanos();
        backoff.complete(null);

        assertOverloaded(late);
        assertThat(inFlight).isEmpty();
    }

    @Test
    void keepsRetryingACommandThatIsNotLate() {
        CompletableFuture<Applied> timely = openHarmed(SessionRetry.times(5)).propose(bytes("timely"));
        nowNanos += LIMIT.toNanos();

        inFlight.removeLast().reply().completeExceptionally(busy());
        replyToAll();

        assertThat(timely).isCompleted();
    }

    @Test
    void keepsRetryingALateCommandThatMayBeAppliedOrHasMetAFailover() {
        List<CompletableFuture<Applied>> late = propose(openHarmed(SessionRetry.times(5)), 2);
        nowNanos += 2 * LIMIT.toNanos();

        inFlight.removeFirst().reply().completeExceptionally(notLeader());
        inFlight.removeFirst().reply().completeExceptionally(unknown());
        inFlight.removeLast().reply().completeExceptionally(busy());
        replyToAll();

        assertThat(late).allMatch(SessionQueueTest::hasSucceeded);
    }

    @Test
    void keepsRetryingTheLateCommandsOfABurstOnceTheOverloadIsOver() {
        RaftSession limited = openHarmed(SessionRetry.times(5));
        nowNanos += Duration.ofSeconds(10).toNanos();
        List<CompletableFuture<Applied>> burst = propose(limited, MAX_UNACKNOWLEDGED + 1);
        nowNanos += 2 * LIMIT.toNanos();

        inFlight.removeLast().reply().completeExceptionally(busy());
        replyToAll();

        assertThat(burst).allMatch(SessionQueueTest::hasSucceeded);
    }

    private static ProposalRefusedException busy() {
        return new ProposalRefusedException(ProposalRefusedException.Reason.OVERLOADED, "busy");
    }

    @Test
    void releasesAReplysThreadAlthoughLateCommandsKeepArriving() {
        RaftSession limited = openHarmed(SessionRetry.never());
        propose(limited, MAX_UNACKNOWLEDGED);
        proposeLateUntilServed(limited, 100);

        reply(inFlight.removeLast());

        assertThat(limited.nextSequence()).isEqualTo(HARMING_COMMANDS + MAX_UNACKNOWLEDGED + 3);
        replyToAll();
        assertThat(limited.unresolved()).isEmpty();
    }

    private void proposeLateUntilServed(RaftSession limited, int tries) {
        var _ = limited.propose(bytes("late")).whenComplete((applied, refusal) -> {
            if (refusal != null && tries > 1) {
                proposeLateUntilServed(limited, tries - 1);
            }
        });
        nowNanos += 2 * LIMIT.toNanos();
    }

    @Test
    void sharesItsNodesBudgetWithStuckSessionsAndKeepsAPartOfIt() {
        SessionQueues node = limits(Duration.ZERO, 800 * SessionQueues.COMMAND_OVERHEAD_BYTES);

        List<Integer> queued = IntStream.range(0, 4)
                .mapToObj(i -> fill(openAt(node, SessionRetry.never())))
                .toList();
        replyToAll();

        assertThat(queued).containsExactly(800, 50, 33, 25);
        assertThat(fill(openAt(node, SessionRetry.never()))).isEqualTo(800);
    }

    @Test
    void takesItsQueuedBytesAlongToAnotherNode() {
        SessionQueues first = limits(Duration.ZERO, 800 * SessionQueues.COMMAND_OVERHEAD_BYTES);
        SessionQueues second = limits(Duration.ZERO, 800 * SessionQueues.COMMAND_OVERHEAD_BYTES);
        RaftSession moving = openAt(first, SessionRetry.never());
        assertThat(fill(moving)).isEqualTo(800);

        moving.moveTo(channelTo(second));
        reply(inFlight.removeFirst());

        assertThat(fill(openAt(first, SessionRetry.never()))).isEqualTo(800);
        assertThat(fill(openAt(second, SessionRetry.never()))).isEqualTo(50);
    }

    /** Proposes empty commands until one is refused, and returns how many are queued. */
    private static int fill(RaftSession session) {
        int accepted = 0;
        while (!session.propose(new byte[0]).isDone()) {
            accepted++;
        }
        return accepted - MAX_UNACKNOWLEDGED;
    }

    private SessionQueues limits(Duration maxDelay, int maxBytes) {
        return new SessionQueues(maxDelay, () -> nowNanos, maxBytes);
    }

    private RaftSession openAt(SessionQueues node, SessionRetry retry) {
        RaftSession opened = open(retry);
        opened.moveTo(channelTo(node));
        return opened;
    }

    /** An idle session whose caller has just given up on a late command. */
    private RaftSession openHarmed(SessionRetry retry) {
        RaftSession harmed = openAt(limits(LIMIT, 1 << 20), retry);
        List<CompletableFuture<Applied>> first = propose(harmed, HARMING_COMMANDS);
        nowNanos += 2 * LIMIT.toNanos();
        first.get(1).cancel(false);
        replyToAll();
        return harmed;
    }

    private SessionChannel channelTo(SessionQueues node) {
        return request -> {
            CurrentCaller.onSessionRequest(node);
            return hold(request);
        };
    }

    private CompletableFuture<Void> proposeAll(String prefix, int count) {
        return CompletableFuture.allOf(names(count).stream()
                .map(name -> session.propose(bytes(prefix + name)))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** A session whose requests wait in {@link #inFlight}. */
    private RaftSession open(SessionRetry retry) {
        RaftSession opened =
                RaftSession.open(cluster::propose, 1_000_000, retry).join();
        opened.moveTo(this::hold);
        return opened;
    }

    private CompletableFuture<byte[]> hold(byte[] request) {
        inFlight.add(new Request(request, new CompletableFuture<>()));
        return inFlight.getLast().reply();
    }

    private static List<String> names(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    private static List<CompletableFuture<Applied>> propose(RaftSession session, int count) {
        return names(count).stream().map(name -> session.propose(bytes(name))).toList();
    }

    private static CompletableFuture<Applied> queueOne(RaftSession session) {
        propose(session, MAX_UNACKNOWLEDGED);
        return session.propose(bytes("queued"));
    }

    private void reply(Request request) {
        request.reply().complete(cluster.apply(request.bytes()));
    }

    private void replyToAll() {
        while (!inFlight.isEmpty()) {
            reply(inFlight.removeFirst());
        }
    }

    private static void assertOverloaded(CompletableFuture<Applied> answer) {
        assertThat(answer)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        ProposalRefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(ProposalRefusedException.Reason.OVERLOADED));
    }

    private static void assertExpired(CompletableFuture<Applied> answer) {
        assertThat(answer)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        SessionExpiredException.class,
                        expired -> assertThat(expired.outcome()).isEqualTo(Outcome.NOT_APPLIED));
    }
}
