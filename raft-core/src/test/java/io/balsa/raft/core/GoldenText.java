package io.balsa.raft.core;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.message.AppendEntries;
import io.balsa.raft.message.AppendEntriesAccepted;
import io.balsa.raft.message.AppendEntriesRejected;
import io.balsa.raft.message.Heartbeat;
import io.balsa.raft.message.HeartbeatReply;
import io.balsa.raft.message.HistoryMessage;
import io.balsa.raft.message.InstallSnapshot;
import io.balsa.raft.message.InstallSnapshotReply;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.NodeMessage;
import io.balsa.raft.message.PreVote;
import io.balsa.raft.message.PreVoteReply;
import io.balsa.raft.message.ReadReply;
import io.balsa.raft.message.ReadRequest;
import io.balsa.raft.message.RemovalInquiry;
import io.balsa.raft.message.RemovalReply;
import io.balsa.raft.message.RepairReply;
import io.balsa.raft.message.RepairRequest;
import io.balsa.raft.message.RequestVote;
import io.balsa.raft.message.RequestVoteReply;
import io.balsa.raft.message.TimeoutNow;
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
final class GoldenText implements Message.Handler, Notice.Handler {

    private String text = "";

    private GoldenText() {}

    static String of(Message message) {
        GoldenText formatter = new GoldenText();
        message.dispatch(formatter);
        return message.from() + "->" + message.to() + " " + formatter.text + " term=" + message.term();
    }

    static String of(Notice notice) {
        GoldenText formatter = new GoldenText();
        notice.dispatch(formatter);
        return formatter.text;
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

    @Override
    public void onPreVote(PreVote request) {
        text = "PreVote last=" + request.last();
    }

    @Override
    public void onPreVoteReply(PreVoteReply reply) {
        text = "PreVoteReply " + outcome(reply.granted())
                + (reply.removedAt() > 0 ? " removedAt=" + reply.removedAt() : "");
    }

    @Override
    public void onRequestVote(RequestVote request) {
        text = "RequestVote last=" + request.last() + (request.isRequested() ? " transfer" : "");
    }

    @Override
    public void onRequestVoteReply(RequestVoteReply reply) {
        text = "RequestVoteReply " + outcome(reply.granted());
    }

    @Override
    public void onAppendEntries(AppendEntries request) {
        List<String> entries = new ArrayList<>();
        for (EntryRun run : request.runs()) {
            run.entries().forEach(entry -> entries.add(entry(entry)));
        }
        text = "AppendEntries prev=" + request.previous() + " " + entries + " commit=" + request.leaderCommit();
    }

    @Override
    public void onAppendEntriesAccepted(AppendEntriesAccepted reply) {
        text = "Accepted match=" + reply.matchIndex();
    }

    @Override
    public void onAppendEntriesRejected(AppendEntriesRejected reply) {
        text = "Rejected index=" + reply.rejectedIndex() + " hint=" + reply.hint();
    }

    @Override
    public void onHeartbeat(Heartbeat request) {
        text = "Heartbeat commit=" + request.leaderCommit() + " round=" + request.round();
    }

    @Override
    public void onHeartbeatReply(HeartbeatReply reply) {
        text = "HeartbeatReply round=" + reply.round();
    }

    @Override
    public void onReadRequest(ReadRequest request) {
        text = "ReadRequest"; // omits the random id
    }

    @Override
    public void onReadReply(ReadReply reply) {
        text = "ReadReply index=" + reply.index();
    }

    @Override
    public void onRepairRequest(RepairRequest request) {
        text = "RepairRequest";
    }

    @Override
    public void onRepairReply(RepairReply reply) {
        text = "RepairReply last=" + reply.lastIndex();
    }

    @Override
    public void onInstallSnapshot(InstallSnapshot request) {
        text = "InstallSnapshot last=" + request.snapshot().last() + " offset=" + request.offset() + " length="
                + request.data().size() + " size=" + request.snapshot().sizeBytes();
    }

    @Override
    public void onInstallSnapshotReply(InstallSnapshotReply reply) {
        text = "InstallSnapshotReply last=" + reply.snapshot() + " received=" + reply.received();
    }

    @Override
    public void onTimeoutNow(TimeoutNow request) {
        text = "TimeoutNow";
    }

    @Override
    public void onRemovalInquiry(RemovalInquiry request) {
        text = request.toString();
    }

    @Override
    public void onRemovalReply(RemovalReply reply) {
        text = reply.toString();
    }

    @Override
    public void onHistoryMessage(HistoryMessage message) {
        text = message.toString();
    }

    @Override
    public void onNodeMessage(NodeMessage message) {
        text = message.toString();
    }

    @Override
    public void onAppended(Notice.Appended notice) {
        text = "appends " + notice.count() + " at " + notice.firstIndex() + "/" + notice.term();
    }

    @Override
    public void onProposalsRefused(Notice.ProposalsRefused notice) {
        text = "refuses proposals: " + notice.reason();
    }

    @Override
    public void onReadReady(Notice.ReadReady notice) {
        text = "serves read " + notice.read() + " at " + notice.index();
    }

    @Override
    public void onReadFailed(Notice.ReadFailed notice) {
        text = "fails read " + notice.read() + ": " + notice.reason();
    }

    @Override
    public void onRoleChanged(Notice.RoleChanged notice) {
        text = "is " + notice.role() + " of term " + notice.term()
                + notice.leader().map(leader -> ", led by " + leader).orElse("");
    }

    @Override
    public void onMembershipChanged(Notice.MembershipChanged notice) {
        text = "uses membership " + formatMembership(notice.membership()) + " at " + notice.index();
    }

    /** The voters, then any outgoing voters and learners. */
    private static String formatMembership(Membership membership) {
        return membership.voters()
                + (membership.isJoint() ? " outgoing=" + membership.outgoingVoters() : "")
                + (membership.learners().isEmpty() ? "" : " learners=" + membership.learners());
    }

    @Override
    public void onLeaseReady(Notice.LeaseReady notice) {
        text = "serves read " + notice.read() + " at " + notice.index() + " by its lease";
    }

    @Override
    public void onChangeDone(Notice.ChangeDone notice) {
        text = "completes change " + notice.request() + ": " + formatMembership(notice.membership());
    }

    @Override
    public void onChangeRefused(Notice.ChangeRefused notice) {
        text = "refuses change " + notice.request() + ": " + notice.reason();
    }

    @Override
    public void onChangeUnknown(Notice.ChangeUnknown notice) {
        text = "does not know the outcome of change " + notice.request();
    }

    @Override
    public void onTransferDone(Notice.TransferDone notice) {
        text = "completes transfer " + notice.request() + " to " + notice.leader();
    }

    @Override
    public void onPeerSilence(Notice.PeerSilence notice) {
        text = "reports " + notice.peer() + (notice.silent() ? " as silent" : " as responding");
    }

    @Override
    public void onStoreLost(Notice.StoreLost notice) {
        text = "finds that " + notice.peer() + " has lost its store";
    }
}
