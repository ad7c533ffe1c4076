package io.balsa.raft.remote.admin.json;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.shared.access.SkipOutcome;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.remote.http.Response;
import java.util.LinkedHashMap;
import java.util.Map;

/** Messages and remedies for refused admin requests. */
public final class Refusals {

    private Refusals() {}

    /** 409 with the reason, for programs, and a sentence, for people. */
    public static Response reply(ChangeRefusedException refused) {
        return reply(refused.reason().name(), explain(refused));
    }

    private static Response reply(String reason, String sentence) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("reason", reason);
        json.put("error", sentence);
        return Reply.json(409, json);
    }

    /** Prefers the node's own message, which can name the members at fault, unless that only repeats the reason. */
    private static String explain(ChangeRefusedException refused) {
        String general = sentence(refused.reason());
        Throwable cause = refused.getCause();
        if (cause != null) {
            return cause.getMessage() == null ? general : general + ": " + cause.getMessage();
        }
        String own = refused.getMessage();
        return own == null || own.equals(new ChangeRefusedException(refused.reason()).getMessage()) ? general : own;
    }

    /** 409 for a request that needs a membership policy, on a node without one. */
    public static Response notSelfManaged(NodeId node) {
        return reply(
                "NOT_SELF_MANAGED",
                "node " + node.value() + " has no membership policy: it was not started as self-managed, or it is a"
                        + " host of many groups, which cannot be");
    }

    /** 409 for an export from a node without a leader or a snapshot, which must not look as if it had no data. */
    public static Response onlyInLog(long lastIndex) {
        return reply(
                ChangeRefusal.NOTHING_TO_SNAPSHOT.name(),
                "this server has no snapshot to export, but its log has the entries 1 to " + lastIndex
                        + "; if the quorum is lost, keep the data directories: force-membership recovers those entries");
    }

    /** 409 for a skip in a group whose nodes still stop at an exception. */
    public static Response noVerdicts() {
        return reply(
                ChangeRefusal.LEVEL_NOT_SUPPORTED.name(),
                "a skip needs library level " + LibraryFeature.VERDICTS.level()
                        + "; below that, 'doctor' prints the setting that skips a command");
    }

    /** 409 for a skip that would undo what a client may have seen. */
    public static Response hasSucceeded(long index) {
        return reply(
                SkipOutcome.SUCCEEDED.name(),
                "a node has applied the entry at index " + index + ", so clients may have seen its success. Deploy that"
                        + " node's build on the others; 'doctor' names it. --force fails the entry anyway, and loses its writes");
    }

    /** 409 for a skip of any other entry than the one at which the group waits. */
    public static Response notAwaited(long index) {
        return reply(
                SkipOutcome.NOT_AWAITED.name(),
                "the group does not wait at index " + index + ": that entry is already decided, or has not thrown, or"
                        + " an earlier one comes first. 'doctor' names the entry that waits, if any");
    }

    /** The explanation and any remedy. */
    public static String sentence(ChangeRefusal reason) {
        return switch (reason) {
            case NOT_LEADER -> "this server is not the leader";
            case NOT_READY -> "the leader is new and not ready yet; try again in a moment";
            case CHANGE_IN_PROGRESS -> "another membership change is in progress; try again when it is done";
            case TRANSFER_IN_PROGRESS -> "the leadership is being transferred; try again in a moment";
            case MEMBERSHIP_HAS_CHANGED -> "the membership has changed; read it again before retrying";
            case ALREADY_A_MEMBER ->
                "a member with this id already exists, with another address or role; readdress, demote or remove it";
            case NOT_A_MEMBER -> "there is no member with this id: it is mistyped, or was removed earlier";
            case ALREADY_A_VOTER -> "the server is already a voter";
            case NOT_A_VOTER -> "the server is not a voter";
            case ADDRESS_IN_USE -> "another member has this address";
            case LAST_VOTER -> "no voter would remain";
            case QUORUM_LOST ->
                "too few working voters would remain, because others are down or have lost their data; first bring"
                        + " those back, or remove them";
            case TOO_MANY_MEMBERS -> "there would be too many members";
            case NOTHING_TO_CHANGE -> "the membership would not change";
            case LAGS ->
                "the server lags too far behind, is down or is unhealthy, or the leader has a long queue; wait until it has caught up";
            case CATCH_UP_TIMED_OUT ->
                "the server did not catch up in time, and a new one remains a learner: check that it is running at"
                        + " that address, then repeat the request, or remove it";
            case SUPERSEDED -> "a later membership change withdrew this one; list the members before repeating it";
            case ALREADY_LEADS -> "the server is already the leader";
            case NO_SUCCESSOR -> "no suitable voter can take over: it must be healthy, caught up and not draining";
            case TRANSFER_TIMED_OUT -> "the leadership transfer timed out; the leader is unchanged";
            case SNAPSHOT_IN_PROGRESS -> "a snapshot is being taken or installed; try again when it is done";
            case NO_SNAPSHOTS -> "this server does not support snapshots";
            case NOTHING_TO_SNAPSHOT ->
                "nothing was applied since the latest snapshot, or there is no snapshot to export yet";
            case SNAPSHOT_FAILED -> "the snapshot could not be read or written";
            case LEVEL_NOT_SUPPORTED -> "the cluster is not ready for the feature levels that this needs";
            case LEVEL_BELOW_ACTIVE -> "feature levels cannot be lowered";
            case MEMBER_SILENT -> "an initial member did not reply; start all of them, then repeat the request";
            case HISTORY_EXISTS -> "the cluster exists already; start the servers that have its data";
        };
    }
}
