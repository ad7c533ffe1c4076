package io.balsa.raft;

/** A {@link RaftHost} refuses a request because of the state of a group. */
public final class GroupException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** Why the request was refused. */
    public enum Reason {
        /** The host has no replica of the group. */
        UNKNOWN,
        /** The host already has a replica of the group. */
        EXISTS,
        /** The host's replica was deleted. It can join the group again, but not create it. */
        DELETED,
        /** The replica does not know that its removal is committed. */
        STILL_MEMBER,
        /** The replica is stored but could not be opened. */
        FAILED,
        /** The replica is still stopping, or too many requests are queued. */
        BUSY
    }

    /** The group's id. */
    private final int group;

    /** Why the request was refused. */
    private final Reason reason;

    /** Creates an exception whose message is "group", the id and {@code problem}. */
    public GroupException(int group, Reason reason, String problem) {
        super("group " + group + " " + problem);
        this.group = group;
        this.reason = reason;
    }

    /** The group's id. */
    public int group() {
        return group;
    }

    /** Why the request was refused. */
    public Reason reason() {
        return reason;
    }
}
