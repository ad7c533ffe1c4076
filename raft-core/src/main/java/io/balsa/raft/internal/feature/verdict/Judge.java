package io.balsa.raft.internal.feature.verdict;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.PeerProgress;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.message.ApplyReport;
import io.balsa.raft.internal.core.message.ReadRequest;
import io.balsa.raft.internal.runtime.consensus.FeatureContext;
import io.balsa.raft.internal.runtime.request.Proposal;
import io.balsa.raft.internal.runtime.state.VerdictEntry;
import io.balsa.raft.internal.runtime.state.VerdictEntry.Verdict;
import io.balsa.raft.internal.runtime.state.Verdicts;
import io.balsa.raft.internal.runtime.state.Verdicts.Thrown;
import io.balsa.raft.internal.shared.access.SkipOutcome;
import io.balsa.raft.storage.EntryKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of a verdict, for one term. Consensus thread only.
 *
 * <p>A verdict must not fail an entry whose success a caller has learnt. Only the process that has appended an entry answers it, and its
 * answer to a later entry, such as a session's retry, shows the earlier ones too. So every leader since the entry must <em>vouch</em>: by a
 * promise from the process that led, or by a resignation in the log. No timeout replaces that; only an operator does.
 *
 * <p>A verdict should not fail an entry that a reader has seen either, so every member that replies must promise too. Waiting for an absent
 * member would let any crash halt the group. Instead the leader withholds read indexes, so that such a member serves no new read before it
 * has the verdict.
 */
final class Judge {

    private static final int MAX_PARKED_READS = 1024;
    private static final int ABSENT_TIMEOUTS = 2;

    private record Received(ApplyReport report, long nanos) {}

    /** @param earlierTerms the terms of the entry and those after it, except the current one */
    private record Question(long index, long askedNanos, List<Long> earlierTerms) {}

    private final RaftCore core;
    private final Verdicts verdicts;
    private final VerdictLog log;
    private final Testimony testimony;
    private final long term;
    private final long timeoutNanos;
    private final Map<NodeId, Received> reports = new TreeMap<>();
    private final Set<Long> operatorsTerms = new TreeSet<>(); // those for which an operator has vouched
    private final List<ReadRequest> parkedReads = new ArrayList<>();
    private @Nullable Question question;
    private long announcedTo; // how many members stored the entry in question when its commit was last announced
    private List<Long> unvouchedTerms = List.of();
    private List<NodeId> awaitedMembers = List.of();

    Judge(RaftCore core, Verdicts verdicts, VerdictLog log, Testimony testimony, long timeoutNanos) {
        this.core = core;
        this.verdicts = verdicts;
        this.log = log;
        this.testimony = testimony;
        this.term = core.currentTerm();
        this.timeoutNanos = timeoutNanos;
    }

    boolean isCurrent() {
        return testimony.leads() && term == core.currentTerm();
    }

    /** Takes a member's report, and replies with how far the log is settled. */
    void onReport(ApplyReport report, long nowNanos) {
        reports.keySet().retainAll(core.membership().members().keySet());
        reports.put(report.from(), new Received(report, nowNanos));
        report.ledTerms().forEach(operatorsTerms::remove);
        if (hasCommittedInTerm()) {
            testimony.send(report.from(), 0, 0);
        }
    }

    /** Until then, a verdict of an earlier leader may be in the log without this node's knowing that it is committed. */
    private boolean hasCommittedInTerm() {
        return core.termAt(core.commitIndex()) == term;
    }

    private boolean mayJudge() {
        return hasCommittedInTerm() && !log.hasUncommitted();
    }

    /** Takes a follower's request for a read index if it must follow the verdict. The follower repeats one that is dropped. */
    boolean parks(ReadRequest read) {
        if (question != null && parkedReads.size() < MAX_PARKED_READS) {
            parkedReads.add(read);
        }
        return question != null;
    }

    private void releaseReads(FeatureContext context) {
        if (!parkedReads.isEmpty()) {
            parkedReads.forEach(read -> context.step(new Input.Received(read)));
            parkedReads.clear();
            context.dispatch();
        }
    }

    /**
     * Asks about the first entry that has thrown here, and appends the verdict once the replies allow it. Returns whether it did.
     *
     * @param repeats whether unanswered questions are due again
     */
    boolean poll(@Nullable Thrown first, boolean repeats, FeatureContext context) {
        if (first != null && mayJudge() && isShown(first.index()) && first.index() > testimony.settled()) {
            testimony.settle(first.index());
            core.followers().forEach(peer -> testimony.send(peer.id(), 0, 0));
        }
        if (first == null || first.index() <= testimony.settled()) {
            question = null;
            releaseReads(context);
            return false;
        }
        Question asked = question;
        if (asked == null || asked.index != first.index()) {
            releaseReads(context);
            asked = new Question(first.index(), context.nowNanos(), earlierTermsFrom(first.index()));
            question = asked;
            announcedTo = 0;
        }
        announceCommit(asked.index, context);
        if (first.cause() == null) {
            vouch(asked); // the skip setting is the operator's word
        }
        if (!mayJudge() || !collect(asked, repeats || asked.askedNanos == context.nowNanos(), context.nowNanos())) {
            return false;
        }
        SortedMap<Long, String> failed = new TreeMap<>();
        verdicts.open().forEach(thrown -> failed.put(thrown.index(), thrown.className()));
        return append(new Verdict(failed), context);
    }

    /** A member runs the entry only once a heartbeat has announced its commit, and the whole group would wait for the next one. */
    private void announceCommit(long index, FeatureContext context) {
        long holders = core.followers().stream()
                .filter(peer -> peer.matchIndex() >= index)
                .count();
        if (holders > announcedTo) {
            announcedTo = holders;
            var _ = context.read(List.of());
            context.dispatch();
        }
    }

    private boolean isShown(long index) {
        return index <= testimony.shown()
                || reports.values().stream().anyMatch(each -> each.report.shownIndex() >= index);
    }

    private List<Long> earlierTermsFrom(long index) {
        return LongStream.rangeClosed(Math.max(index, core.baseIndex()), core.lastIndex())
                .map(core::termAt)
                .takeWhile(each -> each < term)
                .distinct()
                .boxed()
                .toList();
    }

    /** Notes what the verdict waits for, and returns whether nothing is missing. */
    private boolean collect(Question asked, boolean sends, long nowNanos) {
        unvouchedTerms = asked.earlierTerms.stream()
                .filter(earlier -> !isVouched(earlier, asked.index))
                .toList();
        boolean isLate = nowNanos - asked.askedNanos >= core.heartbeatIntervalNanos();
        List<NodeId> awaited = new ArrayList<>();
        for (PeerProgress peer : core.followers()) {
            if (promiseOf(peer.id(), asked.index).isPresent()) {
                continue;
            }
            // While no verdict is possible, only a success can end the wait, so no member is kept from running the
            // entry.
            boolean urges =
                    unvouchedTerms.isEmpty() && (isLate || !peer.readiness().canServe() || peer.receivesSnapshot());
            if (sends) {
                testimony.send(peer.id(), asked.index, urges ? asked.index : 0);
            }
            if (isPresent(peer)) {
                awaited.add(peer.id());
            }
        }
        awaitedMembers = awaited;
        return unvouchedTerms.isEmpty() && awaited.isEmpty();
    }

    private boolean isVouched(long earlierTerm, long index) {
        return testimony.ledTerms().contains(earlierTerm)
                || operatorsTerms.contains(earlierTerm)
                || log.hasResignedBefore(earlierTerm, index)
                || reports.keySet().stream()
                        .flatMap(member -> promiseOf(member, index).stream())
                        .anyMatch(promise -> promise.ledTerms().contains(earlierTerm));
    }

    private Optional<ApplyReport> promiseOf(NodeId member, long index) {
        return Optional.ofNullable(reports.get(member))
                .map(Received::report)
                .filter(report -> report.promisedIndex() == index);
    }

    /** Whether this is a full member that replies. One whose process is known to have ended has nothing left to report. */
    private boolean isPresent(PeerProgress peer) {
        long gapNanos = core.maxHeartbeatGapNanos();
        long graceNanos = peer.readiness() == Readiness.UNABLE ? gapNanos : ABSENT_TIMEOUTS * timeoutNanos;
        return peer.silentNanos() < gapNanos + graceNanos
                && core.membership()
                        .member(peer.id())
                        .filter(member -> !member.witness())
                        .isPresent();
    }

    /**
     * An operator says that no earlier leader got past this entry. Such a leader has answered no later entry either. That does not hold for
     * one that still reports: it goes on after the verdict, so it must vouch for itself each time.
     */
    private void vouch(Question asked) {
        operatorsTerms.addAll(asked.earlierTerms);
        reports.values().forEach(each -> each.report.ledTerms().forEach(operatorsTerms::remove));
    }

    /** Works on an operator's request to fail an entry. Returns the outcome once there is one. */
    Optional<SkipOutcome> skip(long index, boolean isForced, FeatureContext context) {
        if (verdicts.hasFailed(index)) {
            return Optional.of(SkipOutcome.FAILED);
        }
        if (!mayJudge()) {
            return Optional.empty();
        }
        // Only a node that waits at the entry is sure to have a state without it, from which the others can rebuild.
        if (!isAwaited(index, context.nowNanos())) {
            return Optional.of(SkipOutcome.NOT_AWAITED);
        }
        if (isForced) {
            var _ = append(new Verdict(new TreeMap<>(Map.of(index, Verdict.SKIPPED))), context);
        } else if (isShown(index)) {
            return Optional.of(SkipOutcome.SUCCEEDED);
        } else if (question != null && question.index == index) {
            vouch(question);
        } else {
            return Optional.of(SkipOutcome.NOT_AWAITED); // the leader has yet to run it
        }
        return Optional.empty();
    }

    private boolean isAwaited(long index, long nowNanos) {
        return verdicts.firstOpen().filter(own -> own.index() == index).isPresent()
                || reports.values().stream()
                        .anyMatch(each -> each.report.openIndex() == index && nowNanos - each.nanos < timeoutNanos);
    }

    /** The terms whose leaders may have answered the entry in question. */
    List<Long> unvouchedTerms() {
        return question == null ? List.of() : unvouchedTerms;
    }

    List<NodeId> awaitedMembers() {
        return question == null ? List.of() : awaitedMembers;
    }

    /** Returns false if the core has refused the entry, as on a full disk. */
    static boolean append(VerdictEntry entry, FeatureContext context) {
        boolean isAppended = context.append(new Proposal(EntryKind.SESSION, entry.encode()) {
            @Override
            public long sizeBytes() {
                return 0; // it takes no share of the budget for commands
            }
        });
        context.dispatch();
        return isAppended;
    }
}
