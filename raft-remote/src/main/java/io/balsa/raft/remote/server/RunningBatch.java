package io.balsa.raft.remote.server;

import io.balsa.raft.RaftNode;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.access.StartedRead;
import io.balsa.raft.internal.shared.support.ClientDeadline;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.LargeCommands;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.remote.server.ReplyBudget.Use;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** Collects a batch's replies from apply threads for the one thread that started it, and holds their budget. */
public final class RunningBatch implements AutoCloseable {

    static final String OVERLOADED = "the endpoint is overloaded: too many replies are pending";

    /** Covers an item's futures, and a message or a result of up to {@link #PREPAID_BYTES}. */
    static final int ITEM_BYTES = 512;

    private static final int PREPAID_BYTES = 128;

    record Read(int item, Future<?> future) {
        boolean isWaiting() {
            return !future.isDone() && !(future instanceof StartedRead read && read.hasStarted());
        }
    }

    /** The batch's commands for one node, and that node's applied index when their wait began. */
    private static final class Commands {
        private final BitSet items = new BitSet();
        private long appliedIndex;
        private boolean hasLarge;

        Commands(RaftNode node) {
            appliedIndex = node.status().appliedIndex();
        }
    }

    private final ReplyBudget budget;
    private final Reply directory;
    private final int items;
    private final long waitNanos;
    private final Optional<ClientDeadline> clientDeadline; // empty if the request states none, as a batch of reads does
    private final Queue<Read> reads = new ConcurrentLinkedQueue<>();
    private final Map<Integer, Consumer<Reply>> beforeReplies = new ConcurrentHashMap<>(); // by item
    private final Map<RaftNode, Commands> commands = new HashMap<>(); // starting thread only
    private final List<Runnable> onClose = new ArrayList<>(2); // likewise
    private final BitSet answered = new BitSet();
    private List<Reply> ready = new ArrayList<>();
    private int unanswered;
    private int expiredWaits; // starting thread only
    private int gathered; // the number of leading items whose replies are gathered into one write
    private int unansweredGathered;
    private boolean gathersFollowUp;
    private long reservedBytes;
    private boolean wakeOnAny;
    private boolean wakeOnResult;
    private boolean closed;

    RunningBatch(Batch batch, Optional<ClientDeadline> clientDeadline, ReplyBudget budget, Reply directory) {
        this.clientDeadline = clientDeadline;
        this.budget = budget;
        this.directory = directory;
        items = batch.items().size();
        waitNanos = TimeUnit.MILLISECONDS.toNanos(batch.waitMillis());
        if (directory.checksum() != batch.directoryChecksum()) {
            ready.add(directory);
        }
        unanswered = items;
        gathered = items;
        unansweredGathered = items;
        reservedBytes = (long) items * ITEM_BYTES;
        if (!budget.tryReserve(0, reservedBytes, Use.ITEMS_AND_RESULTS)) {
            throw new HttpProblem(503, OVERLOADED);
        }
    }

    boolean reserveResult(int resultBytes) {
        return resultBytes <= PREPAID_BYTES || acquire(resultBytes, Use.ITEMS_AND_RESULTS);
    }

    boolean reserveAnswer(int answerBytes) {
        return answerBytes <= PREPAID_BYTES || acquireAnswer(answerBytes);
    }

    private synchronized boolean acquireAnswer(int answerBytes) {
        return acquire(answerBytes, reservedBytes > (long) items * ITEM_BYTES ? Use.FURTHER_ANSWER : Use.FIRST_ANSWER);
    }

    private synchronized boolean acquire(int resultBytes, Use use) {
        if (closed || !budget.tryReserve(reservedBytes, resultBytes, use)) {
            return false;
        }
        reservedBytes += resultBytes;
        return true;
    }

    /** Runs the action before the item's first reply is added, on the same thread. Returns false if the item already has an action. */
    boolean beforeReply(int item, Consumer<Reply> action) {
        return beforeReplies.putIfAbsent(item, action) == null;
    }

    /**
     * Marks the items from this position on as follow-ups. A lone command's reply waits a moment for its follow-up. In a larger batch that
     * would delay other callers, so no reply waits for a follow-up. Call it before any reply is added.
     */
    synchronized void followUpsFrom(int position) {
        gathersFollowUp = position == 1;
        gathered = gathersFollowUp ? items : position;
        unansweredGathered = gathered;
    }

    synchronized boolean gathersFollowUp() {
        return gathersFollowUp;
    }

    void add(Reply reply) {
        Consumer<Reply> action = beforeReplies.isEmpty() ? null : beforeReplies.remove(reply.item());
        if (action != null) {
            action.accept(reply);
        }
        append(reply);
    }

    private synchronized void append(Reply reply) {
        if (!closed && !answered.get(reply.item())) {
            answered.set(reply.item());
            ready.add(reply);
            unanswered--;
            if (reply.item() < gathered) {
                unansweredGathered--;
            }
            if (unansweredGathered == 0 || wakeOnAny || (wakeOnResult && reply.status() == Reply.Status.OK)) {
                wakeOnAny = false;
                wakeOnResult = false;
                notifyAll();
            }
        }
    }

    /** Adds a reply that leaves its item unanswered. */
    synchronized void advise(Reply reply) {
        ready.add(reply);
    }

    /** Returns the budget of results that have been written, and drops the futures that hold them. */
    synchronized void release(List<Reply> written) {
        if (written.isEmpty()) {
            return;
        }
        int bytes = written.stream()
                .filter(reply -> reply.status() == Reply.Status.OK && reply.payload().length > PREPAID_BYTES)
                .mapToInt(reply -> reply.payload().length)
                .sum();
        if (bytes > 0 && !closed) {
            reads.removeIf(read -> answered.get(read.item));
            budget.release(reservedBytes, bytes);
            reservedBytes -= bytes;
        }
    }

    /** Withdraws the reads that have not started. */
    void cancelReads() {
        for (Read read : reads) {
            if (read.isWaiting()) {
                read.future.cancel(false);
            }
        }
    }

    /** Withdraws the unanswered reads at these positions, which stops those that are running. Any thread may call it. */
    void withdraw(IntPredicate positions, String reason) {
        for (Read read : reads) {
            if (positions.test(read.item) && !read.future.isDone()) {
                add(Reply.of(read.item, Reply.Status.UNAVAILABLE, reason));
                read.future.cancel(false);
            }
        }
    }

    /** Drops the future of a read whose answer has no place in the budget. */
    void forget(int item) {
        reads.removeIf(read -> read.item == item);
    }

    void track(int item, Future<?> read) {
        reads.add(new Read(item, read));
    }

    boolean isPatient() {
        return clientDeadline.isPresent();
    }

    ClientDeadline clientDeadline() {
        return clientDeadline.orElse(ClientDeadline.UNSTATED);
    }

    void trackCommand(int index, Item item, RaftNode node) {
        Commands own = commands.computeIfAbsent(node, Commands::new);
        own.items.set(index);
        own.hasLarge |= LargeCommands.isLarge(item);
    }

    List<Read> pendingReads() {
        return reads.stream().filter(read -> !read.future.isDone()).toList();
    }

    boolean hasPendingReads() {
        return !reads.isEmpty() && reads.stream().anyMatch(read -> !read.future.isDone());
    }

    Reply directory() {
        return directory;
    }

    /**
     * Ends one wait. Reads that have not started are withdrawn, so that another node can run them. A query that is
     * running keeps the batch open, because a retry would only run it again. So does a patient client's command while its leader makes
     * progress or no other node could do better, because a retry would lose its place in the queue. The other items then get their reply now.
     *
     * @return whether the batch stays open
     */
    boolean expire() {
        BitSet running = isPatient() ? commandsInProgress() : new BitSet();
        for (Read read : reads) {
            if (read.isWaiting()) {
                add(Reply.of(
                        read.item, Reply.Status.UNAVAILABLE, "the query did not start within the attempt timeout"));
                read.future.cancel(false);
            } else if (!isAnswered(read.item)) {
                running.set(read.item);
            }
        }
        for (int item = 0; item < items && !running.isEmpty(); item++) {
            if (!running.get(item)) {
                add(Reply.of(item, Reply.Status.UNKNOWN, "no result within the attempt timeout"));
            }
        }
        return !running.isEmpty();
    }

    private BitSet commandsInProgress() {
        BitSet inProgress = new BitSet();
        boolean mayWait = ++expiredWaits * waitNanos < clientDeadline().leftNanos();
        commands.forEach((node, own) -> {
            long before = own.appliedIndex;
            own.appliedIndex = node.status().appliedIndex();
            // Nothing is applied while a large command is being replicated, and its retry would be uploaded and
            // appended again.
            boolean isUploading = mayWait && own.hasLarge;
            boolean hasApplied = own.appliedIndex > before;
            // A follower that lags applies entries too, but only its leader's progress brings the command nearer.
            boolean isAdvancing = isUploading || (hasApplied && node.status().isLeader());
            if ((isAdvancing && node.health().ready()) || ((mayWait || hasApplied) && onlyAwaitsLeader(node))) {
                inProgress.or(own.items);
            }
        });
        synchronized (this) {
            inProgress.andNot(answered);
        }
        return inProgress;
    }

    /** A long command stalls all nodes, and a backlog that all nodes share makes the followers unready. */
    private boolean onlyAwaitsLeader(RaftNode node) {
        return NodeAccess.of(node).onlyAwaitsLeader(waitNanos);
    }

    private synchronized boolean isAnswered(int item) {
        return answered.get(item);
    }

    /** Waits for all gathered replies. May return early. */
    @SuppressWarnings("WaitNotInLoop") // an early return only makes a write smaller
    synchronized void awaitAll(long millis) throws InterruptedException {
        if (unansweredGathered > 0) {
            wait(millis);
        }
    }

    /** Waits briefly for all replies, then longer for any. May return early. */
    @SuppressWarnings("WaitNotInLoop") // the caller loops
    synchronized void await(long allMillis, long anyMillis) throws InterruptedException {
        awaitAll(allMillis);
        if (unanswered > 0 && ready.isEmpty()) {
            wakeOnAny = true;
            wait(anyMillis);
            awaitAll(allMillis); // the rest usually follow at once
        }
    }

    /** Waits for any reply, then briefly for the rest unless one is a result. May return early. */
    @SuppressWarnings("WaitNotInLoop") // the caller loops
    synchronized void awaitResult(long restMillis, long anyMillis) throws InterruptedException {
        if (unanswered > 0 && ready.isEmpty()) {
            wakeOnAny = true;
            wait(anyMillis);
        }
        if (unanswered > 0
                && !ready.isEmpty()
                && ready.stream().noneMatch(reply -> reply.status() == Reply.Status.OK)) {
            wakeOnResult = true;
            wait(restMillis);
        }
        wakeOnAny = false;
        wakeOnResult = false;
    }

    /** The replies added since the last call. */
    public synchronized List<Reply> take() {
        List<Reply> taken = ready;
        ready = new ArrayList<>();
        return taken;
    }

    /** Whether every item's reply has been taken. */
    public synchronized boolean isFinished() {
        return unanswered == 0 && ready.isEmpty();
    }

    /** Withdraws the unanswered reads without a reply, which finishes the response. Any thread may call it. */
    void end() {
        synchronized (this) {
            answered.set(0, items);
            unanswered = 0;
            unansweredGathered = 0;
            notifyAll();
        }
        withdrawReads();
    }

    /** Adds to what the thread that started the batch runs when it closes it. */
    void onClose(Runnable action) {
        onClose.add(action);
    }

    /** Withdraws unanswered reads, which stops those that are running. Commands may still be applied. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            ready.clear();
            budget.release(reservedBytes, reservedBytes);
            reservedBytes = 0;
        }
        onClose.forEach(Runnable::run);
        withdrawReads();
    }

    private void withdrawReads() {
        for (Read read : reads) {
            if (!read.future.isDone()) {
                read.future.cancel(false);
            }
        }
    }
}
