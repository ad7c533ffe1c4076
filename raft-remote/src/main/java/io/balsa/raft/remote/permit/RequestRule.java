package io.balsa.raft.remote.permit;

import java.util.Optional;

/** An access rule that also judges each request. It runs the application's code, so call it on a request's own thread. */
public interface RequestRule {

    /** Why the caller may not propose this encoded command; empty if it may. */
    Optional<String> refusalOfCommand(String caller, byte[] command);

    /** Why the caller may not run or watch this encoded query; empty if it may. */
    Optional<String> refusalOfQuery(String caller, byte[] query);
}
