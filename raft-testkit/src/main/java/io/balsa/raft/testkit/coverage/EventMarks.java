package io.balsa.raft.testkit.coverage;

import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.CoreEvent;
import io.balsa.raft.internal.core.Input;

/**
 * Records the marks of inputs, notices and roles. Adding a kind of event breaks the compilation of this class until the
 * kind has a mark.
 */
final class EventMarks {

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

    private void onRefusal(CoreEvent.Refusal refusal) {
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

    void onInput(Input input) {
        switch (input) {
            case Input.Started _ -> coverage.see(Mark.INPUT_STARTED);
            case Input.TimePassed _ -> coverage.see(Mark.INPUT_TIME_PASSED);
            case Input.Received _ -> coverage.see(Mark.INPUT_RECEIVED);
            case Input.Proposed _ -> coverage.see(Mark.INPUT_PROPOSED);
            case Input.ReadRequested _ -> coverage.see(Mark.INPUT_READ_REQUESTED);
            case Input.CommitAwaited _ -> coverage.see(Mark.INPUT_COMMIT_AWAITED);
            case Input.Persisted _ -> coverage.see(Mark.INPUT_PERSISTED);
            case Input.DiskSpaceChanged _ -> coverage.see(Mark.INPUT_ROOM_CHANGED);
            case Input.Loaded _ -> coverage.see(Mark.INPUT_LOADED);
            case Input.Unreachable _ -> coverage.see(Mark.INPUT_UNREACHABLE);
            case Input.PeerGone _ -> coverage.see(Mark.INPUT_PEER_GONE);
            case Input.ChunkLoaded _ -> coverage.see(Mark.INPUT_PIECE_LOADED);
            case Input.ChunkStored _ -> coverage.see(Mark.INPUT_PIECE_STORED);
            case Input.SnapshotReceived _ -> coverage.see(Mark.INPUT_SNAPSHOT_RECEIVED);
            case Input.SnapshotTaken _ -> coverage.see(Mark.INPUT_SNAPSHOT_TAKEN);
            case Input.ChangeRequested _ -> coverage.see(Mark.INPUT_CHANGE_REQUESTED);
            case Input.TransferRequested _ -> coverage.see(Mark.INPUT_TRANSFER_REQUESTED);
            case Input.InitialStores _ -> coverage.see(Mark.INPUT_INITIAL_STORES);
            case Input.SeatConfirmed _ -> coverage.see(Mark.INPUT_SEAT_CONFIRMED);
            case Input.FirstEntryChosen _ -> coverage.see(Mark.INPUT_FIRST_ENTRY_CHOSEN);
            case Input.PreVoteSwitched _ -> coverage.see(Mark.INPUT_PRE_VOTE_SWITCHED);
            case Input.WindowChanged _ -> coverage.see(Mark.INPUT_WINDOW_CHANGED);
            case Input.FromHost host -> onFromHost(host);
        }
    }

    private void onFromHost(Input.FromHost input) {
        if (!(input instanceof Input.SpaceNeeded || input instanceof Input.FloorReached)) {
            throw new AssertionError("a standalone node got " + input);
        }
    }

    void onCoreEvent(CoreEvent coreEvent) {
        switch (coreEvent) {
            case CoreEvent.Appended _ -> coverage.see(Mark.NOTICE_APPENDED);
            case CoreEvent.ProposalsRefused refused -> onProposalsRefused(refused);
            case CoreEvent.ReadReady _ -> coverage.see(Mark.NOTICE_READ_READY);
            case CoreEvent.ReadFailed failed -> onReadFailed(failed);
            case CoreEvent.RoleChanged changed -> onRoleChanged(changed);
            case CoreEvent.MembershipChanged _ -> coverage.see(Mark.NOTICE_MEMBERSHIP_CHANGED);
            case CoreEvent.LeaseReady _ -> coverage.see(Mark.NOTICE_LEASE_READY);
            case CoreEvent.ChangeDone _ -> coverage.see(Mark.NOTICE_CHANGE_DONE);
            case CoreEvent.ChangeRefused refused -> onChangeRefused(refused);
            case CoreEvent.ChangeUnknown _ -> coverage.see(Mark.NOTICE_CHANGE_UNKNOWN);
            case CoreEvent.TransferDone _ -> coverage.see(Mark.NOTICE_TRANSFER_DONE);
            case CoreEvent.PeerSilence _ -> coverage.see(Mark.NOTICE_PEER_SILENCE);
            case CoreEvent.StoreLost _ -> coverage.see(Mark.NOTICE_STORE_LOST);
        }
    }

    private void onProposalsRefused(CoreEvent.ProposalsRefused coreEvent) {
        coverage.see(Mark.NOTICE_PROPOSALS_REFUSED);
        onRefusal(coreEvent.reason());
    }

    private void onReadFailed(CoreEvent.ReadFailed coreEvent) {
        coverage.see(Mark.NOTICE_READ_FAILED);
        onRefusal(coreEvent.reason());
    }

    private void onRoleChanged(CoreEvent.RoleChanged coreEvent) {
        coverage.see(Mark.NOTICE_ROLE_CHANGED);
        onRole(coreEvent.role());
    }

    private void onChangeRefused(CoreEvent.ChangeRefused coreEvent) {
        coverage.see(Mark.NOTICE_CHANGE_REFUSED);
        onRefusal(coreEvent.reason());
    }
}
