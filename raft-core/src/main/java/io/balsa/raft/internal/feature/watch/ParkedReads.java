package io.balsa.raft.internal.feature.watch;

import io.balsa.raft.RaftException;
import io.balsa.raft.internal.runtime.agent.Inbox;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.read.PendingRead;
import io.balsa.raft.internal.runtime.read.Watches;
import io.balsa.raft.internal.runtime.request.CallbackRequests;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.shared.access.WatchDigest;
import io.balsa.raft.internal.shared.adapter.ReadSet;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The watches whose read index is applied (ADR 109). Used by the apply thread, between transactions, unless a method
 * says otherwise.
 *
 * <p>Watches of equal queries form a <em>topic</em>. A topic remembers the digest of the query's result, and the index
 * at which the query was evaluated. The query is evaluated again when a watch joins the topic or the applied index has
 * moved. This <em>sweep</em> misses no change, however late the evaluation runs.
 *
 * <p>A write to what a query has read also <em>wakes</em> its topic (ADR 283). Woken topics are evaluated at a pace of their own, so they
 * neither wait for the sweep nor slow it down.
 *
 * <p>To <em>settle</em> a watch is to compare it with an evaluation: the watch completes if the result has changed, and
 * is <em>parked</em> otherwise. The work runs in the time slices of {@link WatchPace}. Each step of a slice evaluates
 * one query or settles one watch.
 */
@SuppressWarnings("CollectionUndefinedEquality") // the futures of watches are compared by identity
public final class ParkedReads implements Watches {

    /** If more topics wait whose last wake-up changed nothing, they read a busy store, and are left to the sweep. */
    private static final int MAX_DOUBTFUL = 64;

    /** A retired topic counts against no limit of {@link WatchSlots}, so it must be small. */
    private static final int MAX_RETIRED_QUERY_BYTES = 1 << 10;

    private static final long NO_PLACE = -1;

    private final WatchPace pace;
    private final WatchPace wokenPace;
    private final LongSupplier readableIndex;
    private final Completer completer;
    private final CallbackRequests callbacks;
    private final Runnable onProgress;
    private final Predicate<Throwable> awaitsRebuild;
    private final Inbox<CompletableFuture<?>> cancelled = new Inbox<>();
    private final Map<CompletableFuture<?>, Waiter> waiters = Collections.synchronizedMap(new LinkedHashMap<>());
    private final Map<WatchedQuery, Topic> topics = new HashMap<>();
    // The topics that lost their watches last. Most are renewed, and a write must wake them before that renewal has had
    // its turn.
    private final Map<WatchedQuery, Topic> retired = new LinkedHashMap<>();
    private final Set<Topic> woken = new LinkedHashSet<>();
    private final Set<Topic> doubtful = new LinkedHashSet<>(); // woken too, but their last wake-up changed nothing
    // The topics with new watches, in the order of their places.
    private final Set<Topic> joined = new TreeSet<>(Comparator.comparingLong(topic -> topic.place));
    private final Set<Topic> evaluated = new LinkedHashSet<>(); // the evaluated topics, least recently evaluated first
    private final Set<Topic> deferred = new LinkedHashSet<>(); // the topics whose query failed on a corrupt database
    private final NavigableSet<Waiter> deadlines = new TreeSet<>(); // the parked and the deferred watches, by deadline
    private @Nullable MessageDigest digester; // created on first use, because creating a digester delays startup
    private @Nullable Evaluation evaluation; // the evaluation whose watches are being settled
    private boolean joinedTurn;
    private long sequence;
    private volatile boolean stopped;

    /** A factory whose watches work at the first pace, and at the second once a write has woken them. */
    public static Watches.Factory at(WatchPace pace, WatchPace wokenPace) {
        return (readableIndex, completer, callbacks, onProgress, awaitsRebuild) -> new LazyWatches(
                () -> new ParkedReads(pace, wokenPace, readableIndex, completer, callbacks, onProgress, awaitsRebuild));
    }

    ParkedReads(
            WatchPace pace,
            WatchPace wokenPace,
            LongSupplier readableIndex,
            Completer completer,
            CallbackRequests callbacks,
            Runnable onProgress,
            Predicate<Throwable> awaitsRebuild) {
        this.awaitsRebuild = awaitsRebuild;
        this.pace = pace;
        this.wokenPace = wokenPace;
        this.readableIndex = readableIndex;
        this.completer = completer;
        this.callbacks = callbacks;
        this.onProgress = onProgress;
    }

    @Override
    public boolean isEmpty() {
        return topics.isEmpty();
    }

    @Override
    public boolean takeOver(PendingRead<?> read) {
        if (read.future() instanceof Watch<?> watch) {
            add(watch);
            return true;
        }
        return false;
    }

    void add(Watch<?> watch) {
        watch.onTaken();
        if (watch.isDone()) {
            watch.release();
            return;
        }
        Topic topic = topics.computeIfAbsent(watch.query(), this::topicOf);
        Waiter waiter = new Waiter(watch, topic, sequence++);
        waiters.put(watch, waiter);
        topic.newcomers.add(waiter);
        topic.size++;
        if (topic.wokenRenewals > 0 && watch.knows(topic.digest)) {
            renewWoken(topic);
        } else {
            join(topic);
        }
        if (topic.isWoken) {
            wake(topic);
        } else if (topic.canBeWoken() && !watch.knows(topic.digest)) {
            woken.add(topic); // an evaluation for other watches may have used up the wake-up
        }
    }

    /** A wake-up has caused this renewal, so it must not take the sweep's time. The sweep reaches it like a parked watch. */
    private void renewWoken(Topic topic) {
        topic.wokenRenewals--;
        woken.add(topic);
        evaluated.add(topic);
    }

    /** A topic keeps its place until it is evaluated, because remote clients withdraw and resend waiting watches. */
    private void join(Topic topic) {
        if (topic.place == NO_PLACE) {
            topic.place = sequence++;
        }
        joined.add(topic);
    }

    private Topic topicOf(WatchedQuery query) {
        Topic former = retired.remove(query);
        return former == null ? new Topic(query) : former;
    }

    /** Called inside a change too. */
    private void wake(Topic topic) {
        topic.isWoken = true;
        if (topic.size > 0) {
            (topic.wasWokenInVain ? doubtful : woken).add(topic);
        }
    }

    @Override
    public void onCancelled(CompletableFuture<?> watch) {
        cancelled.put(watch);
    }

    @Override
    public void collect() {
        for (CompletableFuture<?> watch : cancelled.takeAll()) {
            Waiter waiter = waiters.get(watch);
            if (waiter != null) {
                waiter.watch.release();
                remove(waiter);
            }
        }
    }

    @Override
    public boolean hasWork() {
        return !cancelled.isEmpty() || isSliceDue();
    }

    @Override
    public boolean isSliceDue() {
        return !isEmpty() && nanosToDeadline() == 0;
    }

    @Override
    public long nanosToDeadline() {
        if (isEmpty() || stopped) {
            return Long.MAX_VALUE;
        }
        long nowNanos = pace.nowNanos();
        long index = readableIndex.getAsLong();
        return Math.min(nanosToWoken(index, nowNanos), nanosToSweep(index, nowNanos));
    }

    private long nanosToWoken(long index, long nowNanos) {
        return hasWokenWork(index) ? Math.max(0, wokenPace.restNanos(nowNanos)) : Long.MAX_VALUE;
    }

    private boolean hasWokenWork(long index) {
        return (evaluation != null && evaluation.isOfWoken) || (index != NO_STATE && nextWoken() != null);
    }

    private @Nullable Topic nextWoken() {
        Set<Topic> queue = woken.isEmpty() && doubtful.size() <= MAX_DOUBTFUL ? doubtful : woken;
        return queue.isEmpty() ? null : queue.iterator().next();
    }

    private long nanosToSweep(long index, long nowNanos) {
        long restNanos = Math.max(0, pace.restNanos(nowNanos));
        if (evaluation != null || (index != NO_STATE && (!joined.isEmpty() || outdated(index) != null))) {
            return restNanos;
        }
        return deadlines.isEmpty() ? Long.MAX_VALUE : Math.max(restNanos, deadlines.first().deadlineNanos - nowNanos);
    }

    @Override
    public int serve(Application application) {
        if (!isSliceDue()) {
            return 0;
        }
        long index = readableIndex.getAsLong();
        callbacks.begin();
        if (nanosToWoken(index, pace.nowNanos()) == 0) {
            wokenPace.runSlice(_ -> stepWoken(application, index));
        }
        if (nanosToSweep(index, pace.nowNanos()) == 0) {
            pace.runSlice(nowNanos -> step(application, index, nowNanos));
        }
        callbacks.end(index);
        return 1;
    }

    private boolean stepWoken(Application application, long index) {
        boolean advanced = !stopped && hasWokenWork(index) && advance(application, index, this::nextWoken);
        onProgress.run();
        return advanced;
    }

    /** Takes one step of evaluation and expires at most one watch, so that neither kind of work starves the other. */
    private boolean step(Application application, long index, long nowNanos) {
        boolean advanced = !stopped && advance(application, index, () -> nextTopic(index));
        boolean expired = !stopped && expire(nowNanos);
        onProgress.run();
        return advanced || expired;
    }

    private boolean advance(Application application, long index, Supplier<@Nullable Topic> next) {
        Evaluation current = evaluation;
        if (current == null) {
            Topic topic = index == NO_STATE ? null : next.get();
            evaluation = topic == null ? null : evaluate(application, topic, index);
            return topic != null;
        }
        settle(current.next(), current);
        if (current.isFinished()) {
            evaluation = null;
        }
        return true;
    }

    /**
     * The next topic to evaluate. Alternates between topics with new watches and topics whose evaluation is outdated.
     */
    private @Nullable Topic nextTopic(long index) {
        Topic outdated = outdated(index);
        joinedTurn = !joined.isEmpty() && (outdated == null || !joinedTurn);
        return joinedTurn ? joined.iterator().next() : outdated;
    }

    private @Nullable Topic outdated(long index) {
        Topic oldest = evaluated.isEmpty() ? null : evaluated.iterator().next();
        return oldest == null || oldest.index == index ? null : oldest;
    }

    /**
     * Evaluates the topic's query, and returns null if no watch needs settling. Watches that join the topic later wait
     * for another evaluation, because this evaluation may precede their read index.
     */
    private @Nullable Evaluation evaluate(Application application, Topic topic, long index) {
        boolean wasWoken = topic.isWoken;
        boolean isOfWoken = wasWoken || woken.contains(topic);
        topic.isWoken = false;
        dequeue(topic);
        topic.place = NO_PLACE;
        evaluated.add(topic);
        topic.index = index;
        Watchers watchers = new Watchers(topic);
        Evaluation result = run(application, topic, watchers);
        result.isOfWoken = isOfWoken;
        if (result.failure != null && !watchers.haveLeft() && awaitsRebuild.test(result.failure)) {
            defer(topic, result.failure);
            return null;
        }
        if (!Arrays.equals(result.digest, topic.digest) || result.failure != null) {
            topic.digest = result.digest;
            topic.parked = result.take(topic.parked);
            topic.wasWokenInVain = false;
            topic.wokenRenewals = isOfWoken ? topic.size : 0;
        } else {
            topic.wasWokenInVain |= wasWoken;
        }
        topic.newcomers = result.take(topic.newcomers);
        return result.isFinished() ? null : result;
    }

    private void dequeue(Topic topic) {
        joined.remove(topic);
        evaluated.remove(topic);
        woken.remove(topic);
        doubtful.remove(topic);
    }

    /**
     * Postpones the topic until the database is rebuilt. A new watch has not been compared with any result yet, so the
     * watch fails if its deadline passes first.
     */
    private void defer(Topic topic, Throwable failure) {
        deferred.add(topic);
        for (Waiter waiter : topic.newcomers) {
            waiter.failure = failure;
            deadlines.add(waiter);
        }
    }

    @Override
    public void resumeDeferred() {
        if (!deferred.isEmpty()) {
            deferred.forEach(this::join);
            deferred.clear();
        }
    }

    private Evaluation run(Application application, Topic topic, Watchers watchers) {
        try {
            if (digester == null) {
                digester = WatchDigest.newDigester();
            }
            if (topic.reads == null) {
                topic.reads = new ReadSet(application.changes(), () -> wake(topic));
            }
            byte[] answer = topic.reads.collect(() -> topic.query.evaluate(application, watchers::haveLeft));
            return new Evaluation(answer, digester.digest(answer), null);
        } catch (Throwable e) { // fails only the watches of this query
            return new Evaluation(new byte[0], new byte[0], e);
        }
    }

    private void settle(Waiter waiter, Evaluation result) {
        if (waiter.removed) {
            return;
        }
        Watch<?> watch = waiter.watch;
        callbacks.next();
        if (result.failure != null) {
            watch.fail(result.failure, completer);
            remove(waiter);
        } else if (!watch.knows(result.digest)) {
            watch.completeChanged(result.answer, completer);
            remove(waiter);
        } else {
            watch.onParked();
            waiter.failure = null;
            waiter.topic.parked.add(waiter);
            deadlines.add(waiter);
        }
    }

    private boolean expire(long nowNanos) {
        if (deadlines.isEmpty() || deadlines.first().deadlineNanos - nowNanos > 0) {
            return false;
        }
        Waiter waiter = deadlines.first();
        callbacks.next();
        if (waiter.failure == null) {
            waiter.watch.completeUnchanged(completer);
        } else {
            waiter.watch.fail(waiter.failure, completer);
        }
        remove(waiter);
        return true;
    }

    /**
     * Removes the watch. Called only after the watch's completion, so that another thread can still fail the watch if
     * the callback executor hangs.
     */
    private void remove(Waiter waiter) {
        waiter.removed = true;
        waiters.remove(waiter.watch);
        if (waiter.watch.isParked() || waiter.failure != null) {
            deadlines.remove(waiter);
        }
        Topic topic = waiter.topic;
        topic.newcomers.remove(waiter);
        topic.parked.remove(waiter);
        if (--topic.size == 0) {
            topics.remove(topic.query);
            dequeue(topic);
            deferred.remove(topic);
            retire(topic);
            if (isEmpty()) {
                evaluation = null;
            }
        }
    }

    /** Keeps at most as many retired topics as others, so a node without watches keeps none. */
    private void retire(Topic topic) {
        if (topic.query.sizeBytes() <= MAX_RETIRED_QUERY_BYTES) {
            retired.put(topic.query, topic);
        } else {
            topic.forgetReads();
        }
        while (retired.size() > topics.size()) {
            Topic oldest = retired.values().iterator().next();
            retired.remove(oldest.query);
            oldest.forgetReads();
        }
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public void failAll(Supplier<RaftException> failure) {
        all().forEach(waiter -> waiter.watch.fail(failure.get(), completer));
    }

    @Override
    public int clear() {
        List<Waiter> all = all();
        all.forEach(this::remove);
        return all.size();
    }

    private List<Waiter> all() {
        return new ArrayList<>(waiters.values()); // one call of toArray, under the map's lock
    }

    /** The watches of one query. A watch that an evaluation has taken for settling is in neither of the two sets. */
    private static final class Topic {
        final WatchedQuery query;
        Set<Waiter> newcomers = new LinkedHashSet<>();
        Set<Waiter> parked = new LinkedHashSet<>(); // the watches whose known digest is the topic's digest
        byte[] digest = new byte[0];
        long index;
        long place = NO_PLACE; // among the joined topics
        int size;
        int wokenRenewals; // still to come from the watches that a wake-up has ended
        boolean isWoken; // since the last evaluation
        boolean wasWokenInVain; // since the last change of the result

        @Nullable
        ReadSet reads; // null before the first evaluation

        Topic(WatchedQuery query) {
            this.query = query;
        }

        boolean canBeWoken() {
            return reads != null && !reads.isEmpty();
        }

        void forgetReads() {
            if (reads != null) {
                reads.clear();
            }
        }
    }

    /** The callers that wait for a running evaluation. No watch joins the topic meanwhile. Thread-safe. */
    private final class Watchers {
        private final Topic topic;
        private volatile Watch<?> known; // while this watch waits, the others need no look

        Watchers(Topic topic) {
            this.topic = topic;
            Set<Waiter> some = topic.newcomers.isEmpty() ? topic.parked : topic.newcomers;
            known = some.iterator().next().watch;
        }

        boolean haveLeft() {
            return known.isDone() && !findAnother();
        }

        /** The newest watch is likely to stay longest. */
        private boolean findAnother() {
            List<Waiter> all = all();
            for (int i = all.size() - 1; i >= 0; i--) {
                Waiter waiter = all.get(i);
                if (waiter.topic.equals(topic) && !waiter.watch.isDone()) {
                    known = waiter.watch;
                    return true;
                }
            }
            return false;
        }
    }

    /** A watch and its topic. Waiters are ordered by deadline. */
    private static final class Waiter implements Comparable<Waiter> {
        final Watch<?> watch;
        final Topic topic;
        final long number;
        final long deadlineNanos;
        boolean removed;

        @Nullable
        Throwable failure; // the query's failure while the watch is deferred; otherwise null

        Waiter(Watch<?> watch, Topic topic, long number) {
            this.watch = watch;
            this.topic = topic;
            this.number = number;
            deadlineNanos = watch.deadlineNanos();
        }

        @Override
        public int compareTo(Waiter other) {
            int order = Long.signum(deadlineNanos - other.deadlineNanos);
            return order != 0 ? order : Long.compare(number, other.number);
        }
    }

    /**
     * A query's result or failure, and the watches that must still be compared with it. No other result is kept between
     * slices.
     */
    private static final class Evaluation {
        final byte[] answer;
        final byte[] digest;
        final @Nullable Throwable failure;
        boolean isOfWoken;
        private final Queue<Iterator<Waiter>> unsettled = new ArrayDeque<>(2);

        Evaluation(byte[] answer, byte[] digest, @Nullable Throwable failure) {
            this.answer = answer;
            this.digest = digest;
            this.failure = failure;
        }

        /** Takes over the set of watches without copying it, and returns an empty set to use in its place. */
        Set<Waiter> take(Set<Waiter> set) {
            if (set.isEmpty()) {
                return set;
            }
            unsettled.add(set.iterator());
            return new LinkedHashSet<>();
        }

        boolean isFinished() {
            return unsettled.isEmpty();
        }

        Waiter next() {
            Iterator<Waiter> first = Objects.requireNonNull(unsettled.peek());
            Waiter waiter = first.next();
            if (!first.hasNext()) {
                unsettled.remove();
            }
            return waiter;
        }
    }
}
