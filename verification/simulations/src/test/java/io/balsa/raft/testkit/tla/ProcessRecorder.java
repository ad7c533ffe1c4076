package io.balsa.raft.testkit.tla;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.Input;
import io.balsa.raft.internal.core.RaftCore;
import io.balsa.raft.internal.core.Ready;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.ReadRequest;
import io.balsa.raft.internal.core.message.RepairRequest;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.storage.LogPosition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Records one server from its start to its crash. After each input it compares the core with its previous state, and names the actions
 * of the specification that would explain the difference. TLC rejects an action that is not enabled, and a state that none explains.
 */
final class ProcessRecorder {

    private final RunRecorder run;
    private final NodeId id;
    private final Deque<Long> writes =
            new ArrayDeque<>(); // for each pending write of the specification, the number of its Ready
    private final Set<List<Object>> preVotes = new HashSet<>(); // recorded already
    private final Set<RepairRequest> repairRequests = new HashSet<>();
    private CoreView before;
    private CoreView expected; // with the log and the commit index that the recorded actions account for
    private Input input; // stepped since the last comparison, or null
    private Membership membership;
    private long membershipIndex = -1;
    private boolean preVote;
    private boolean hasRepairBound;
    private int newWrites; // since the last Ready
    private long lastWritingReady;
    private long durableReady;
    private long matched;
    private long echoed;
    private long noOpIndex;

    ProcessRecorder(RunRecorder run, NodeId id, CoreView started, boolean preVote) {
        this.run = run;
        this.id = id;
        this.preVote = preVote;
        before = started;
    }

    boolean isUnderRepair() {
        return before.underRepair();
    }

    void beforeStep(RaftCore core, Input next) {
        compare(core, Set.of());
        input = next;
        if (next instanceof Input.PreVoteSwitched switched) {
            preVote = switched.on();
        } else if (before.leads() && next instanceof Input.ReadRequested read) {
            onRead(core, id, read.read());
        } else if (before.leads() && messageOf(before.term()) instanceof ReadRequest read) {
            onRead(core, read.from(), read.id());
        } else if (before.leads() && messageOf(before.term()) instanceof RepairRequest request) {
            run.process(request.from()).onRepairAnswered(request);
        }
    }

    void onReady(RaftCore core, Ready ready) {
        compare(core, run.readsOf(ready.term()).servedBy(id, ready));
        // A Ready that writes nothing only waits for the earlier ones, and gets no report of its own.
        lastWritingReady = ready.mustSync() ? ready.number() : lastWritingReady;
        for (; newWrites > 0; newWrites--) {
            writes.add(lastWritingReady);
        }
        onDurable(durableReady);
    }

    void onDurable(long number) {
        durableReady = number;
        while (!writes.isEmpty() && writes.peek() <= number) {
            writes.remove();
            run.add("Sync", id);
        }
    }

    void onRepairRequested(RepairRequest request) {
        repairRequests.add(request);
    }

    /** Only the first answer is recorded, because it has the lowest bound. */
    private void onRepairAnswered(RepairRequest request) {
        if (!hasRepairBound
                && before.underRepair()
                && before.term() == request.term()
                && repairRequests.contains(request)) {
            hasRepairBound = true;
            run.add("LearnRepairBound", id);
        }
    }

    private void onRead(RaftCore core, NodeId reader, long read) {
        if (run.readsOf(before.term()).add(reader, read, core.heartbeatRound())) {
            run.add("Read", id);
        }
    }

    /** The message that was stepped, if it has this term; otherwise null. */
    private Message messageOf(long term) {
        return input instanceof Input.Received received && received.message().term() == term
                ? received.message()
                : null;
    }

    private void write(String action, Object... arguments) {
        run.add(action, id, arguments);
        newWrites++;
    }

    private void compare(RaftCore core, Set<List<Long>> served) {
        CoreView now = CoreView.of(core);
        expected = before;
        if (membership == null) { // before the first step
            commit("RecallCommit", now.commit());
        }
        if (now.term() != before.term()) {
            recordTerm(now);
        }
        if (input instanceof Input.SnapshotReceived received
                && received.snapshot().index() > before.commit()) {
            write("InstallSnapshot", received.snapshot().index());
            expected = expected.with(expected.last(), received.snapshot().index());
        }
        if (now.leads() || (before.leads() && now.term() == before.term())) {
            recordLeader(core, now, served);
        } else {
            served.forEach(read -> run.add("serves", id, read));
        }
        if (now.follows()) {
            recordFollower(core, now);
        }
        recordPreVotes(core, now);
        if (!now.equals(expected)) {
            run.add("is", id, now.tuple());
        }
        if (core.membershipIndex() != membershipIndex || !core.membership().equals(membership)) {
            membership = core.membership();
            membershipIndex = core.membershipIndex();
            run.add("usesMembership", id, membershipIndex, run.describe(membership));
        }
        if (input instanceof Input.InitialStores && membershipIndex == 0) {
            run.add("usesInitialStores", id, run.describeInitialStores(core));
        }
        before = now;
        input = null;
    }

    private void recordTerm(CoreView now) {
        run.onTerm(now.term());
        matched = 0;
        echoed = 0;
        Message message = messageOf(now.term());
        if (message != null && !(message instanceof PreVote)) {
            write("AdoptTerm", now.term());
        } else if (now.vote().equals(Optional.of(id))) {
            write(preVote && !(messageOf(before.term()) instanceof TimeoutNow) ? "WinPreVote" : "Campaign");
        }
    }

    private void recordPreVotes(RaftCore core, CoreView now) {
        if (core.role() == RaftRole.PRE_CANDIDATE
                && input instanceof Input.TimePassed
                && preVotes.add(List.of(now.term(), now.last()))) {
            run.add("RequestPreVote", id);
        }
        if (input instanceof Input.Received received
                && received.message() instanceof PreVote request
                && preVotes.add(List.of(request, now))) {
            run.add("GrantPreVote", id, request.term(), List.of(request.from(), request.last()));
        }
    }

    private void recordLeader(RaftCore core, CoreView now, Set<List<Long>> served) {
        long last = before.last().index();
        if (!before.leads()) {
            recordWin(core);
            noOpIndex = ++last;
        }
        boolean reconfigures = core.membershipIndex() > last;
        // One step can commit, append a membership, and commit more with the new quorum.
        if (reconfigures && !(input instanceof Input.ChangeRequested)) {
            commit(
                    "Commit",
                    membership.isJoint() ? Math.min(now.commit(), Math.max(membershipIndex, noOpIndex)) : now.commit());
        }
        long commands = now.last().index() - last - (reconfigures ? 1 : 0);
        if (commands > 0) {
            write("Propose", commands);
            expected = expected.with(new LogPosition(last + commands, now.term()), expected.commit());
        }
        Set<List<Long>> servedLast = new LinkedHashSet<>(served);
        if (reconfigures) {
            Set<List<Long>> servedEarlier = new LinkedHashSet<>(served);
            servedEarlier.removeIf(
                    read -> read.get(1) > expected.commit()); // only the new quorum has committed its index
            servedLast.removeAll(servedEarlier);
            write("Reconfigure", run.describe(core.membership()), servedEarlier);
        }
        commit("Commit", now.commit());
        servedLast.forEach(read -> run.add("serves", id, read));
    }

    private void recordWin(RaftCore core) {
        if (before.last().index() == 0) {
            write("Bootstrap", run.describeInitialStores(core));
        } else {
            write("Win");
        }
    }

    private void commit(String action, long index) {
        if (index > expected.commit()) {
            run.add(action, id, index);
            expected = expected.with(expected.last(), index);
        }
    }

    private void recordFollower(RaftCore core, CoreView now) {
        boolean sameTerm = now.term() == before.term();
        if (sameTerm && !before.follows()) {
            run.add("StepDown", id);
        }
        if (now.underRepair() && !before.underRepair()) {
            hasRepairBound = false;
            write("BeginRepair");
        }
        Message message = messageOf(now.term());
        if (message instanceof RequestVote request
                && now.vote().isPresent()
                && !(sameTerm && now.vote().equals(before.vote()))) {
            write("Vote", List.of(request.from(), request.last()));
        } else if (message instanceof AppendEntries append) {
            int runs = append.runs().size();
            accept(
                    core,
                    now,
                    append.previous().index(),
                    runs == 0 ? append.previous() : append.runs().get(runs - 1).lastPosition());
        } else if (message instanceof InstallSnapshot chunk) {
            accept(core, now, chunk.snapshot().index(), chunk.snapshot().last());
        } else if (message instanceof Heartbeat beat && run.readsOf(now.term()).arrivedBefore(beat.round()) > echoed) {
            echoed = run.readsOf(now.term()).arrivedBefore(beat.round());
            run.add("Echo", id, echoed);
        } else if (input instanceof Input.SnapshotReceived && core.leader().isPresent()) {
            ackCommitted();
        }
        commit("LearnCommit", now.commit());
        if (before.underRepair() && !now.underRepair() && now.last().equals(before.last())) {
            write("FinishRepair");
        }
    }

    private void accept(RaftCore core, CoreView now, long previous, LogPosition last) {
        if (previous < before.commit()) {
            ackCommitted();
        } else if (!now.last().equals(before.last()) || (last.index() > matched && core.hasEntry(last))) {
            write("Accept", previous, last.index(), now.last());
            matched = Math.max(matched, last.index());
            expected = expected.with(now.last(), expected.commit());
        }
    }

    private void ackCommitted() {
        if (expected.commit() > matched) {
            write("AckCommitted");
            matched = expected.commit();
        }
    }
}
