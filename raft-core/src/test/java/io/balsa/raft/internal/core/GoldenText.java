package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.AppendEntriesRejected;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.HistoryMessage;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.InstallSnapshotReply;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.NodeMessage;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.ReadReply;
import io.balsa.raft.internal.core.message.ReadRequest;
import io.balsa.raft.internal.core.message.RemovalInquiry;
import io.balsa.raft.internal.core.message.RemovalReply;
import io.balsa.raft.internal.core.message.RepairReply;
import io.balsa.raft.internal.core.message.RepairRequest;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Formats messages, notices and server state for the golden scripts. A position is {@code index/term}, an entry is
 * {@code term:command}, and a no-op's command is {@code -}.
 */
final class GoldenText {

    private GoldenText() {}

    static String of(Message message) {

        return message.from() + "->" + message.to() + " " + format(message) + " term=" + message.term();
    }

    static String of(CoreEvent coreEvent) {
        return format(coreEvent);
    }

    static String status(TestServer server) {
        RaftCore core = server.core();
        return server.self() + " " + roleName(core) + " of term " + core.currentTerm() + ", vote "
                + core.votedFor().map(Object::toString).orElse("-") + ", leader "
                + core.leader().map(Object::toString).orElse("-") + ", commit " + core.commitIndex() + ", last "
                + core.lastIndex() + "/" + core.termAt(core.lastIndex()) + ", durable " + core.durableIndex();
    }

    /** Each entry as term and command; {@code |} marks the commit index and {@code ~} the durable index. */
    static String log(TestServer server) {
        StringBuilder line = new StringBuilder(server.self() + ":");
        long base = server.written().baseIndex();
        line.append(base > 0 ? " snapshot of " + base : "");
        for (long index = base; index <= server.core().lastIndex(); index++) {
            if (index > base) {
                line.append(' ').append(entry(server.written().entry(index)));
            }
            line.append(index == server.core().commitIndex() ? " |" : "");
            line.append(index == server.core().durableIndex() ? " ~" : "");
        }
        return line.toString();
    }

    static String entries(TestServer server, long from, long to) {
        List<String> all = new ArrayList<>();
        long base = server.written().baseIndex();
        if (from <= base) {
            all.add("a snapshot of " + base);
        }
        for (long index = Math.max(from, base + 1); index <= to; index++) {
            all.add(index + "=" + entry(server.written().entry(index)));
        }
        return String.join(" ", all);
    }

    private static String entry(LogEntry entry) {
        String command = new String(entry.data(), StandardCharsets.UTF_8);
        String content =
                entry.kind() == EntryKind.MEMBERSHIP ? formatMembership(Membership.decode(entry.data())) : command;
        return entry.term() + ":" + (entry.kind() == EntryKind.NO_OP ? "-" : content);
    }

    private static String roleName(RaftCore core) {
        return switch (core.role()) {
            case LEARNER -> "learner";
            case FOLLOWER -> "follower";
            case PRE_CANDIDATE -> "pre-candidate";
            case CANDIDATE -> "candidate";
            case LEADER -> "leader";
        };
    }

    private static String outcome(boolean granted) {
        return granted ? "granted" : "refused";
    }

    private static String format(Message any) {
        return switch (any) {
            case PreVote request -> "PreVote last=" + request.last();
            case PreVoteReply reply ->
                "PreVoteReply " + outcome(reply.granted())
                        + (reply.removedAt() > 0 ? " removedAt=" + reply.removedAt() : "");
            case RequestVote request ->
                "RequestVote last=" + request.last() + (request.isRequested() ? " transfer" : "");
            case RequestVoteReply reply -> "RequestVoteReply " + outcome(reply.granted());
            case AppendEntries request -> describe(request);
            case AppendEntriesAccepted reply -> "Accepted match=" + reply.matchIndex();
            case AppendEntriesRejected reply -> "Rejected index=" + reply.rejectedIndex() + " hint=" + reply.hint();
            case Heartbeat request -> "Heartbeat commit=" + request.leaderCommit() + " round=" + request.round();
            case HeartbeatReply reply -> "HeartbeatReply round=" + reply.round();
            case ReadRequest _ -> "ReadRequest"; // omits the random id
            case ReadReply reply -> "ReadReply index=" + reply.index();
            case RepairRequest _ -> "RepairRequest";
            case RepairReply reply -> "RepairReply last=" + reply.lastIndex();
            case InstallSnapshot request ->
                "InstallSnapshot last=" + request.snapshot().last() + " offset=" + request.offset() + " length="
                        + request.data().size() + " size=" + request.snapshot().sizeBytes();
            case InstallSnapshotReply reply ->
                "InstallSnapshotReply last=" + reply.snapshot() + " received=" + reply.received();
            case TimeoutNow _ -> "TimeoutNow";
            case RemovalInquiry request -> request.toString();
            case RemovalReply reply -> reply.toString();
            case HistoryMessage message -> message.toString();
            case NodeMessage message -> message.toString();
        };
    }

    private static String describe(AppendEntries request) {
        List<String> entries = new ArrayList<>();
        for (EntryRun run : request.runs()) {
            run.entries().forEach(entry -> entries.add(entry(entry)));
        }
        return "AppendEntries prev=" + request.previous() + " " + entries + " commit=" + request.leaderCommit();
    }

    private static String format(CoreEvent coreEvent) {
        return switch (coreEvent) {
            case CoreEvent.Appended appended ->
                "appends " + appended.count() + " at " + appended.firstIndex() + "/" + appended.term();
            case CoreEvent.ProposalsRefused refused -> "refuses proposals: " + refused.reason();
            case CoreEvent.ReadReady ready -> "serves read " + ready.read() + " at " + ready.index();
            case CoreEvent.ReadFailed failed -> "fails read " + failed.read() + ": " + failed.reason();
            case CoreEvent.RoleChanged changed ->
                "is " + changed.role() + " of term " + changed.term()
                        + changed.leader().map(leader -> ", led by " + leader).orElse("");
            case CoreEvent.MembershipChanged changed ->
                "uses membership " + formatMembership(changed.membership()) + " at " + changed.index();
            case CoreEvent.LeaseReady ready -> "serves read " + ready.read() + " at " + ready.index() + " by its lease";
            case CoreEvent.ChangeDone done ->
                "completes change " + done.request() + ": " + formatMembership(done.membership());
            case CoreEvent.ChangeRefused refused -> "refuses change " + refused.request() + ": " + refused.reason();
            case CoreEvent.ChangeUnknown unknown -> "does not know the outcome of change " + unknown.request();
            case CoreEvent.TransferDone done -> "completes transfer " + done.request() + " to " + done.leader();
            case CoreEvent.PeerSilence silence ->
                "reports " + silence.peer() + (silence.silent() ? " as silent" : " as responding");
            case CoreEvent.StoreLost lost -> "finds that " + lost.peer() + " has lost its store";
        };
    }

    /** The voters, then any outgoing voters and learners. */
    private static String formatMembership(Membership membership) {
        return membership.voters()
                + (membership.isJoint() ? " outgoing=" + membership.outgoingVoters() : "")
                + (membership.learners().isEmpty() ? "" : " learners=" + membership.learners());
    }
}
