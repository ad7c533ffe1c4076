package io.balsa.raft;

import java.util.ArrayList;
import java.util.List;

/**
 * A state machine that applies consecutive commands in one call. A {@link DurableStateMachine} gets many commands per
 * transaction without it.
 */
public interface BatchStateMachine extends StateMachine {

    /**
     * Applies consecutive commands; override it to share work between them. Batch boundaries differ between nodes, so state and
     * results must equal those of calling {@link #apply} on each command in order, as the default does. Session commands always
     * go to {@code apply}, because a duplicate needs the earlier result.
     *
     * <p>A call gets the committed commands that wait, also in a replay, up to about 4,096 commands or 1 MiB. It ends before an entry
     * of another kind, such as a session command or a record of the log time.
     *
     * <p>Each command that is read counts as progress for the health check. Iterate with {@code commands.forEach}: an exception from its
     * action counts as one from {@code apply}, and the iteration goes on without that command. After any other exception, the node restores
     * its state, and finds the command with calls of one command each.
     *
     * @param commands unmodifiable and not empty; valid during the call
     * @return one result per command that has not failed, in order; none is null. Different results need different arrays
     */
    default List<byte[]> applyAll(List<Command> commands) {
        List<byte[]> results = new ArrayList<>(commands.size());
        commands.forEach(command -> {
            byte[] result = apply(command);
            // Copied, because apply may reuse its array before the node hashes the results.
            results.add(result == null || result.length == 0 ? result : result.clone());
        });
        return results;
    }
}
