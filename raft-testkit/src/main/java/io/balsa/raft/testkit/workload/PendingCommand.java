package io.balsa.raft.testkit.workload;

/**
 * A client's command, from its first proposal until the outcome is known.
 *
 * @param client the client's number
 * @param key the register's key
 * @param value the register's value if the command succeeds
 * @param command the encoded command
 * @param minIndex the lowest index that the operation may observe
 * @param operationId the operation's id in the {@link RegisterHistory}
 */
record PendingCommand(
        int client,
        String key,
        String value,
        @SuppressWarnings("ArrayRecordComponent") byte[] command, // never compared
        long minIndex,
        long operationId) {

    /** Whether it is a compare-and-set. */
    boolean isCas() {
        return command[0] == 'c';
    }
}
