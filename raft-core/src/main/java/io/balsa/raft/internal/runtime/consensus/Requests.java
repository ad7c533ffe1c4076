package io.balsa.raft.internal.runtime.consensus;

import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.ProposalRefusedException.Reason;
import io.balsa.raft.RaftException;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.runtime.agent.ByteBudget;
import io.balsa.raft.internal.runtime.apply.ApplyAgent;
import io.balsa.raft.internal.runtime.read.Leadership;
import io.balsa.raft.internal.runtime.read.PendingRead;
import io.balsa.raft.internal.runtime.request.CallbackRequests;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.runtime.request.PendingBatch;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.storage.LogPosition;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * Tracks the requests submitted to the core and decides their outcomes from its core events. Runs on the consensus thread;
 * futures complete on the apply thread.
 */
public final class Requests {

    private final Peers peers;
    private final ApplyAgent apply;
    private final Completer completer;
    private final ByteBudget pendingBytes;
    private final Leadership leadership;
    private final IntSupplier appendedLevel;
    private final AdminRequests admin;
    private final Consumer<CoreEvent> observer;
    // Only the consensus agent uses these collections, unless the agent hangs: see failAll.
    private final ConcurrentSkipListMap<Long, List<PendingRead<?>>> reads = new ConcurrentSkipListMap<>();
    private final Deque<PendingBatch> appended =
            new ConcurrentLinkedDeque<>(); // not known to be committed; in the order of the log
    private final Deque<Proposed> proposed = new ConcurrentLinkedDeque<>(); // awaiting a core event
    private long lastBatch;
    private long lastRead;
    private BiPredicate<Proposal, RaftException> reclaims = (_, _) -> false;
    private BiPredicate<Long, List<PendingRead<?>>> reclaimsReads = (_, _) -> false;

    /** A submitted batch. Its proposals from position {@code from} onwards still await a core event from the core. */
    private record Proposed(long batch, int from, List<Proposal> proposals) {

        List<Proposal> rest() {
            return proposals.subList(from, proposals.size());
        }
    }

    /** @param appendedLevel the application level at the end of the log */
    public Requests(
            Peers peers,
            ApplyAgent apply,
            Completer completer,
            ByteBudget pendingBytes,
            Leadership leadership,
            IntSupplier appendedLevel,
            Consumer<CoreEvent> observer) {
        this.appendedLevel = appendedLevel;
        this.observer = observer;
        this.peers = peers;
        this.apply = apply;
        this.completer = completer;
        this.pendingBytes = pendingBytes;
        this.leadership = leadership;
        this.admin = new AdminRequests(peers, apply);
    }

    public AdminRequests admin() {
        return admin;
    }

    /** Offers each proposal that the core refuses to {@code taker}, which returns whether it has taken the proposal over. */
    public void offerRefusedTo(BiPredicate<Proposal, RaftException> taker) {
        reclaims = taker;
    }

    /** Likewise offers each batch of reads that the core refuses as {@code NOT_LEADER}, with the batch's number. */
    public void offerRefusedReadsTo(BiPredicate<Long, List<PendingRead<?>>> taker) {
        reclaimsReads = taker;
    }

    CallbackRequests callbacks() {
        return apply.reads().callbackRequests();
    }

    void onCoreEvents(List<CoreEvent> coreEvents) {
        for (int i = 0; i < coreEvents.size(); i++) {
            onCoreEvent(coreEvents.get(i));
        }
        for (int i = 0; i < coreEvents.size(); i++) {
            admin.onCoreEvent(coreEvents.get(i));
            observer.accept(coreEvents.get(i));
        }
    }

    private void onCoreEvent(CoreEvent coreEvent) {
        switch (coreEvent) {
            case CoreEvent.Appended added -> onAppended(added);
            case CoreEvent.ProposalsRefused refused ->
                onRefused(takeProposed(refused.batch()).rest(), refusal(refused.reason()));
            case CoreEvent.ReadReady ready -> apply.reads().readAt(ready.index(), take(ready.read()), Optional.empty());
            case CoreEvent.LeaseReady ready ->
                apply.reads()
                        .readAt(
                                ready.index(),
                                take(ready.read()),
                                Optional.of(leadership.leaseUntil(ready.untilNanos())));
            case CoreEvent.ReadFailed failed -> onReadFailed(failed);
            default -> {}
        }
    }

    private void onReadFailed(CoreEvent.ReadFailed failed) {
        List<PendingRead<?>> batch = take(failed.read());
        if (failed.reason() != CoreEvent.Refusal.NOT_LEADER || !reclaimsReads.test(failed.read(), batch)) {
            failReads(batch, refusal(failed.reason()));
        }
    }

    private void onRefused(List<Proposal> proposals, RaftException refusal) {
        List<Proposal> failed = new ArrayList<>();
        for (Proposal proposal : proposals) {
            if (!reclaims.test(proposal, refusal)) {
                failed.add(proposal);
            }
        }
        fail(failed, refusal);
    }

    /** Refuses the proposals that require another term, and returns the rest. */
    public List<Proposal> fence(List<Proposal> arrived, long currentTerm) {
        for (int i = 0; i < arrived.size(); i++) {
            if (!arrived.get(i).allowsTerm(currentTerm)) {
                fail(
                        arrived.stream()
                                .filter(each -> !each.allowsTerm(currentTerm))
                                .toList(),
                        new ProposalRefusedException(
                                Reason.WRONG_TERM,
                                "the command requires a term other than the current one, " + currentTerm));
                return arrived.stream()
                        .filter(each -> each.allowsTerm(currentTerm))
                        .toList();
            }
        }
        return arrived;
    }

    /**
     * Refuses the proposals that need a higher application level than this leader's log ends with, and returns the rest. An activation
     * counts before its commit, because no later entry can commit without it.
     */
    List<Proposal> withoutEarly(List<Proposal> batch) {
        int level = appendedLevel.getAsInt();
        for (int i = 0; i < batch.size(); i++) {
            if (batch.get(i).neededLevel() > level) {
                batch.stream().filter(each -> each.neededLevel() > level).forEach(this::refuseEarly);
                return batch.stream()
                        .filter(each -> each.neededLevel() <= level)
                        .toList();
            }
        }
        return batch;
    }

    /** Refuses a proposal whose application level is not active. */
    public void refuseEarly(Proposal proposal) {
        int level = proposal.neededLevel();
        String message = "invalid command: it needs application level " + level
                + ", which is not active; once every node supports that" + " level, run 'balsa upgrade --application "
                + level + "'";
        fail(List.of(proposal), new ProposalRefusedException(Reason.INVALID, message));
    }

    /**
     * Registers a batch that is about to be given to the core, and returns the batch's number. The core's events come
     * in the order of the batches.
     */
    long propose(List<Proposal> batch) {
        proposed.add(new Proposed(++lastBatch, 0, batch));
        return lastBatch;
    }

    /** Registers a batch of reads that is about to be given to the core, and returns the batch's number. */
    long read(List<PendingRead<?>> batch) {
        reads.put(++lastRead, batch);
        return lastRead;
    }

    long lastRead() {
        return lastRead;
    }

    /** The number up to which the core has answered every batch of reads. Called by any thread. */
    long answeredRead() {
        Long oldest = reads.ceilingKey(0L);
        return oldest == null ? Long.MAX_VALUE : oldest - 1;
    }

    /** Whether the core has yet to answer these reads. */
    boolean isReading(long number) {
        return reads.containsKey(number);
    }

    private void onAppended(CoreEvent.Appended coreEvent) {
        Proposed batch = takeProposed(coreEvent.batch());
        assert coreEvent.count() > 0 && batch.from + coreEvent.count() <= batch.proposals.size()
                : coreEvent + " should cover some of the " + batch.rest().size() + " proposals that await it";
        assert appended.isEmpty()
                        || appended.getLast().term() < coreEvent.term()
                        || appended.getLast().lastIndex() < coreEvent.firstIndex()
                : coreEvent + " should follow the pending entries of its term";
        List<Proposal> taken = coreEvent.count() == batch.proposals.size()
                ? batch.proposals
                : batch.proposals.subList(batch.from, batch.from + coreEvent.count());
        appended.add(new PendingBatch(coreEvent.firstIndex(), coreEvent.term(), taken));
        if (batch.from + coreEvent.count() < batch.proposals.size()) {
            proposed.addFirst(new Proposed(batch.batch, batch.from + coreEvent.count(), batch.proposals));
        }
    }

    private Proposed takeProposed(long number) {
        Proposed batch = proposed.remove();
        assert batch.batch == number : "an answer to batch " + number + " before that to batch " + batch.batch;
        return batch;
    }

    private List<PendingRead<?>> take(long read) {
        List<PendingRead<?>> taken = reads.remove(read);
        return taken == null ? List.of() : taken;
    }

    private RaftException refusal(CoreEvent.Refusal reason) {
        return switch (reason) {
            case NOT_LEADER -> peers.notLeader();
            case OVERLOADED ->
                new ProposalRefusedException(
                        Reason.OVERLOADED, "the leader has too many unsynced or uncommitted bytes");
            case DISK_FULL ->
                new ProposalRefusedException(
                        Reason.DISK_FULL, "the leader's disk is full, or those of too many followers");
            case TRANSFER_IN_PROGRESS ->
                new ProposalRefusedException(Reason.TRANSFER_IN_PROGRESS, "leadership transfer in progress");
            case TIMED_OUT ->
                new ProposalRefusedException(Reason.TIMED_OUT, "the leader did not confirm the read in time");
        };
    }

    /** Passes committed proposals to the apply agent and fails those of a lost term. Call after the core events. */
    void settle(Ready ready, RaftCore core) {
        while (!appended.isEmpty() && appended.peek().firstIndex() <= ready.commitIndex()) {
            PendingBatch batch = appended.remove();
            if (batch.lastIndex() > ready.commitIndex()) {
                appended.addFirst(batch.after(ready.commitIndex()));
                batch = batch.upTo(ready.commitIndex());
            }
            settleCommitted(batch, core);
        }
        failOrphans(core);
    }

    /**
     * The remaining batches of a term in which this server no longer leads have an unknown outcome, because another leader may still
     * commit them. After a hand-over the successor has them all, so its first commit is worth waiting for.
     */
    void failOrphans(RaftCore core) {
        while (hasOrphans(core) && !core.hasJustHandedOver()) {
            failUnknown(appended.remove(), "the node lost its leadership; the command may still commit");
        }
    }

    /** Whether proposals of a leadership that has ended await their outcome. Only full cycles settle those. */
    boolean hasOrphans(RaftCore core) {
        return !appended.isEmpty()
                && (core.role() != RaftRole.LEADER || appended.peek().term() < core.currentTerm());
    }

    /**
     * The batch's indexes are committed, but perhaps with another leader's entries. A proposal is committed if index
     * and term both match; otherwise it will never be applied.
     */
    private void settleCommitted(PendingBatch batch, RaftCore core) {
        if (batch.firstIndex() <= core.baseIndex()) {
            // A snapshot covers these indexes, so their terms are unknown.
            long covered = Math.min(batch.lastIndex(), core.baseIndex());
            failUnknown(batch.upTo(covered), "a snapshot was installed over the entry; the command may have committed");
            if (covered < batch.lastIndex()) {
                settleCommitted(batch.after(covered), core);
            }
            return;
        }
        long last = batch.lastIndex();
        while (last >= batch.firstIndex() && !core.hasEntry(new LogPosition(last, batch.term()))) {
            last--;
        }
        if (last >= batch.firstIndex()) {
            apply.expect(batch.upTo(last));
        }
        if (last < batch.lastIndex()) {
            fail(batch.after(last).proposals(), peers.notLeader());
        }
    }

    /**
     * Fails the pending proposals and reads. It leaves the collections unchanged, because the closing thread calls this
     * method if the agent hangs.
     */
    void failAll() {
        appended.forEach(batch -> failUnknown(batch.proposals()));
        proposed.forEach(batch -> failUnknown(batch.rest()));
        reads.values().forEach(batch -> failReads(batch, stopped()));
    }

    /** Fails proposals that may still commit after this node stops. */
    void failUnknown(List<Proposal> proposals) {
        fail(proposals, new OutcomeUnknownException("the node stopped; the command may still commit"));
    }

    /** Fails requests that never reached the core. */
    public void failQueued(List<Proposal> proposals, List<PendingRead<?>> unseenReads) {
        fail(proposals, stopped());
        failReads(unseenReads, stopped());
    }

    private static NodeStoppedException stopped() {
        return new NodeStoppedException("the node has stopped");
    }

    private void failUnknown(PendingBatch batch, String message) {
        fail(batch.proposals(), new OutcomeUnknownException(message));
    }

    public void fail(List<Proposal> proposals, RaftException failure) {
        if (!proposals.isEmpty()) {
            apply.results()
                    .execute(() -> proposals.forEach(proposal -> {
                        pendingBytes.release(proposal.sizeBytes());
                        proposal.fail(apply.results().withCause(failure), completer);
                    }));
        }
    }

    public void failReads(List<PendingRead<?>> batch, RaftException failure) {
        if (!batch.isEmpty()) {
            apply.results().execute(() -> batch.forEach(read -> read.fail(failure, completer)));
        }
    }
}
