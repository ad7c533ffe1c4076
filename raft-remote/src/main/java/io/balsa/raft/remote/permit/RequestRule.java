package io.balsa.raft.remote.permit;

/** An access rule that also judges each request. It runs the application's code, so call it on a request's own thread. */
public interface RequestRule {

    /** Whether the caller may propose this encoded command. */
    boolean permitsCommand(String caller, byte[] command);

    /** Whether the caller may run or watch this encoded query. */
    boolean permitsQuery(String caller, byte[] query);
}
