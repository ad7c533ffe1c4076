package io.balsa.raft.testkit.membership;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.testkit.Draws;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.List;

/**
 * The last fault of a run: all initial members return empty, perhaps at new IP addresses, while a later member with data keeps running.
 * That member must reach them before they bootstrap (N1), although its links are in the middle of their pauses.
 */
final class LostInitialMembers {

    private static final long TIMEOUT = Template.TIMEOUT;

    private LostInitialMembers() {}

    /** Does nothing unless the settled cluster has a later member. */
    static void strike(Cluster cluster) {
        Membership membership = cluster.leader().orElseThrow().core().membership();
        if (cluster.machines(Machine::isUp).stream()
                .noneMatch(machine -> !machine.isInitial() && machine.hasData() && membership.contains(machine.id))) {
            return;
        }
        Draws draws = cluster.draws("lost initial members");
        List<Machine> initial = cluster.machines(Machine::isInitial);
        initial.forEach(Machine::wipe);
        cluster.advance(draws.between(0, 20 * TIMEOUT));
        // All move before any starts, or the new processes would cache each other's old addresses.
        initial.forEach(machine -> cluster.routes.move(machine.id));
        for (Machine machine : initial) {
            machine.lost = false;
            machine.start();
        }
        cluster.advance(cluster.routes.addressing.reconnectTime.toNanos() + 6 * TIMEOUT);
        for (Machine machine : initial) {
            if (machine.core().lastIndex() == 0 && !machine.node().health().has(RaftHealth.Kind.CANNOT_VOTE)) {
                throw new Violation(
                        "N1",
                        machine + " does not report why it waits: "
                                + machine.node().health());
            }
        }
        cluster.count(Seen.ALL_INITIAL_MEMBERS_WIPED);
    }
}
