package io.balsa.raft.testkit.coverage;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.core.Input;
import io.balsa.raft.core.Notice;

/**
 * Records the marks of inputs, notices and roles. Adding a kind of event breaks the compilation of this class until the
 * kind has a mark.
 */
final class EventMarks implements Input.Handler, Notice.Handler {

    private final Coverage coverage;

    EventMarks(Coverage coverage) {
        this.coverage = coverage;
    }

    void onRole(RaftRole role) {
        coverage.see(
                switch (role) {
                    case FOLLOWER -> Mark.ROLE_FOLLOWER;
                    case PRE_CANDIDATE -> Mark.ROLE_PRE_CANDIDATE;
                    case CANDIDATE -> Mark.ROLE_CANDIDATE;
                    case LEADER -> Mark.ROLE_LEADER;
                    case LEARNER -> Mark.ROLE_LEARNER;
                });
    }

    private void onRefusal(Notice.Refusal refusal) {
        coverage.see(
                switch (refusal) {
                    case NOT_LEADER -> Mark.REFUSAL_NOT_LEADER;
                    case OVERLOADED -> Mark.REFUSAL_OVERLOADED;
                    case DISK_FULL -> Mark.REFUSAL_DISK_FULL;
                    case TRANSFER_IN_PROGRESS -> Mark.REFUSAL_TRANSFER_IN_PROGRESS;
                    case TIMED_OUT -> Mark.REFUSAL_TIMED_OUT;
                });
    }

    /** A change, a transfer or a snapshot was refused. */
    void onRefusal(ChangeRefusal refusal) {
        coverage.see(
                switch (refusal) {
                    case NOT_LEADER -> Mark.CHANGE_REFUSAL_NOT_LEADER;
                    case NOT_READY -> Mark.CHANGE_REFUSAL_NOT_READY;
                    case CHANGE_IN_PROGRESS -> Mark.CHANGE_REFUSAL_CHANGE_IN_PROGRESS;
                    case TRANSFER_IN_PROGRESS -> Mark.CHANGE_REFUSAL_TRANSFER_IN_PROGRESS;
                    case MEMBERSHIP_HAS_CHANGED -> Mark.CHANGE_REFUSAL_MEMBERSHIP_HAS_CHANGED;
                    case ALREADY_A_MEMBER -> Mark.CHANGE_REFUSAL_ALREADY_A_MEMBER;
                    case NOT_A_MEMBER -> Mark.CHANGE_REFUSAL_NOT_A_MEMBER;
                    case ALREADY_A_VOTER -> Mark.CHANGE_REFUSAL_ALREADY_A_VOTER;
                    case NOT_A_VOTER -> Mark.CHANGE_REFUSAL_NOT_A_VOTER;
                    case ADDRESS_IN_USE -> Mark.CHANGE_REFUSAL_ADDRESS_IN_USE;
                    case LAST_VOTER -> Mark.CHANGE_REFUSAL_LAST_VOTER;
                    case QUORUM_LOST -> Mark.CHANGE_REFUSAL_QUORUM_LOST;
                    case TOO_MANY_MEMBERS -> Mark.CHANGE_REFUSAL_TOO_MANY_MEMBERS;
                    case NOTHING_TO_CHANGE -> Mark.CHANGE_REFUSAL_NOTHING_TO_CHANGE;
                    case LAGS -> Mark.CHANGE_REFUSAL_LAGS;
                    case CATCH_UP_TIMED_OUT -> Mark.CHANGE_REFUSAL_CATCH_UP_TIMED_OUT;
                    case SUPERSEDED -> Mark.CHANGE_REFUSAL_SUPERSEDED;
                    case ALREADY_LEADS -> Mark.CHANGE_REFUSAL_ALREADY_LEADS;
                    case NO_SUCCESSOR -> Mark.CHANGE_REFUSAL_NO_SUCCESSOR;
                    case TRANSFER_TIMED_OUT -> Mark.CHANGE_REFUSAL_TRANSFER_TIMED_OUT;
                    case SNAPSHOT_IN_PROGRESS -> Mark.CHANGE_REFUSAL_SNAPSHOT_IN_PROGRESS;
                    case NO_SNAPSHOTS -> Mark.CHANGE_REFUSAL_NO_SNAPSHOTS;
                    case NOTHING_TO_SNAPSHOT -> Mark.CHANGE_REFUSAL_NOTHING_TO_SNAPSHOT;
                    case SNAPSHOT_FAILED -> Mark.CHANGE_REFUSAL_SNAPSHOT_FAILED;
                    case LEVEL_NOT_SUPPORTED -> Mark.CHANGE_REFUSAL_LEVEL_NOT_SUPPORTED;
                    case LEVEL_BELOW_ACTIVE -> Mark.CHANGE_REFUSAL_LEVEL_BELOW_ACTIVE;
                    case MEMBER_SILENT -> Mark.CHANGE_REFUSAL_MEMBER_SILENT;
                    case HISTORY_EXISTS -> Mark.CHANGE_REFUSAL_HISTORY_EXISTS;
                });
    }

    @Override
    public void onStarted(Input.Started input) {
        coverage.see(Mark.INPUT_STARTED);
    }

    @Override
    public void onTimePassed(Input.TimePassed input) {
        coverage.see(Mark.INPUT_TIME_PASSED);
    }

    @Override
    public void onReceived(Input.Received input) {
        coverage.see(Mark.INPUT_RECEIVED);
    }

    @Override
    public void onProposed(Input.Proposed input) {
        coverage.see(Mark.INPUT_PROPOSED);
    }

    @Override
    public void onReadRequested(Input.ReadRequested input) {
        coverage.see(Mark.INPUT_READ_REQUESTED);
    }

    @Override
    public void onCommitAwaited(Input.CommitAwaited input) {
        coverage.see(Mark.INPUT_COMMIT_AWAITED);
    }

    @Override
    public void onPersisted(Input.Persisted input) {
        coverage.see(Mark.INPUT_PERSISTED);
    }

    @Override
    public void onDiskSpaceChanged(Input.DiskSpaceChanged input) {
        coverage.see(Mark.INPUT_ROOM_CHANGED);
    }

    @Override
    public void onLoaded(Input.Loaded input) {
        coverage.see(Mark.INPUT_LOADED);
    }

    @Override
    public void onUnreachable(Input.Unreachable input) {
        coverage.see(Mark.INPUT_UNREACHABLE);
    }

    @Override
    public void onPeerGone(Input.PeerGone input) {
        coverage.see(Mark.INPUT_PEER_GONE);
    }

    @Override
    public void onChunkLoaded(Input.ChunkLoaded input) {
        coverage.see(Mark.INPUT_PIECE_LOADED);
    }

    @Override
    public void onChunkStored(Input.ChunkStored input) {
        coverage.see(Mark.INPUT_PIECE_STORED);
    }

    @Override
    public void onSnapshotReceived(Input.SnapshotReceived input) {
        coverage.see(Mark.INPUT_SNAPSHOT_RECEIVED);
    }

    @Override
    public void onSnapshotTaken(Input.SnapshotTaken input) {
        coverage.see(Mark.INPUT_SNAPSHOT_TAKEN);
    }

    @Override
    public void onChangeRequested(Input.ChangeRequested input) {
        coverage.see(Mark.INPUT_CHANGE_REQUESTED);
    }

    @Override
    public void onTransferRequested(Input.TransferRequested input) {
        coverage.see(Mark.INPUT_TRANSFER_REQUESTED);
    }

    @Override
    public void onInitialStores(Input.InitialStores input) {
        coverage.see(Mark.INPUT_INITIAL_STORES);
    }

    @Override
    public void onSeatConfirmed(Input.SeatConfirmed input) {
        coverage.see(Mark.INPUT_SEAT_CONFIRMED);
    }

    @Override
    public void onFirstEntryChosen(Input.FirstEntryChosen input) {
        coverage.see(Mark.INPUT_FIRST_ENTRY_CHOSEN);
    }

    @Override
    public void onPreVoteSwitched(Input.PreVoteSwitched input) {
        coverage.see(Mark.INPUT_PRE_VOTE_SWITCHED);
    }

    @Override
    public void onWindowChanged(Input.WindowChanged input) {
        coverage.see(Mark.INPUT_WINDOW_CHANGED);
    }

    @Override
    public void onFromHost(Input.FromHost input) {
        if (!(input instanceof Input.SpaceNeeded || input instanceof Input.FloorReached)) {
            throw new AssertionError("a standalone node got " + input);
        }
    }

    @Override
    public void onAppended(Notice.Appended notice) {
        coverage.see(Mark.NOTICE_APPENDED);
    }

    @Override
    public void onProposalsRefused(Notice.ProposalsRefused notice) {
        coverage.see(Mark.NOTICE_PROPOSALS_REFUSED);
        onRefusal(notice.reason());
    }

    @Override
    public void onReadReady(Notice.ReadReady notice) {
        coverage.see(Mark.NOTICE_READ_READY);
    }

    @Override
    public void onReadFailed(Notice.ReadFailed notice) {
        coverage.see(Mark.NOTICE_READ_FAILED);
        onRefusal(notice.reason());
    }

    @Override
    public void onRoleChanged(Notice.RoleChanged notice) {
        coverage.see(Mark.NOTICE_ROLE_CHANGED);
        onRole(notice.role());
    }

    @Override
    public void onMembershipChanged(Notice.MembershipChanged notice) {
        coverage.see(Mark.NOTICE_MEMBERSHIP_CHANGED);
    }

    @Override
    public void onLeaseReady(Notice.LeaseReady notice) {
        coverage.see(Mark.NOTICE_LEASE_READY);
    }

    @Override
    public void onChangeDone(Notice.ChangeDone notice) {
        coverage.see(Mark.NOTICE_CHANGE_DONE);
    }

    @Override
    public void onChangeRefused(Notice.ChangeRefused notice) {
        coverage.see(Mark.NOTICE_CHANGE_REFUSED);
        onRefusal(notice.reason());
    }

    @Override
    public void onChangeUnknown(Notice.ChangeUnknown notice) {
        coverage.see(Mark.NOTICE_CHANGE_UNKNOWN);
    }

    @Override
    public void onTransferDone(Notice.TransferDone notice) {
        coverage.see(Mark.NOTICE_TRANSFER_DONE);
    }

    @Override
    public void onPeerSilence(Notice.PeerSilence notice) {
        coverage.see(Mark.NOTICE_PEER_SILENCE);
    }

    @Override
    public void onStoreLost(Notice.StoreLost notice) {
        coverage.see(Mark.NOTICE_STORE_LOST);
    }
}
