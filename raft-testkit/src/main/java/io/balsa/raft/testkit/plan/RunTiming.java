package io.balsa.raft.testkit.plan;

/**
 * The durations and rates of a run.
 *
 * @param chaosNanos the length of the chaos phase
 * @param faultIntervalNanos the mean time between faults
 * @param clients the number of clients
 * @param clientPauseNanos the mean time that a client waits between a reply and its next request
 * @param quietTail whether clients are idle in the last third of the chaos phase. Some bugs show only while no new
 *     entries are written.
 * @param sessionPercent the percentage of commands proposed in a session
 * @param checksStability whether the liveness phase includes a period in which the leader must not change
 */
public record RunTiming(
        long chaosNanos,
        long faultIntervalNanos,
        int clients,
        long clientPauseNanos,
        int sessionPercent,
        boolean quietTail,
        boolean checksStability) {

    /** Returns a copy with this percentage of session commands. */
    public RunTiming withSessions(int percent) {
        return new RunTiming(
                chaosNanos, faultIntervalNanos, clients, clientPauseNanos, percent, quietTail, checksStability);
    }

    /** Returns a copy without the period in which the leader must not change. */
    public RunTiming withoutStabilityCheck() {
        return new RunTiming(
                chaosNanos,
                faultIntervalNanos,
                clients,
                clientPauseNanos,
                sessionPercent,
                quietTail,
                /* checksStability= */ false);
    }
}
