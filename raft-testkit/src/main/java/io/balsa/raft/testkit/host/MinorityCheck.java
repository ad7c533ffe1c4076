package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.MAX_WAIT;

import io.balsa.raft.testkit.coverage.HostCounter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The closing rules of a {@link HostRun}: once faults end, every group still serves a new client after any minority of its hosts
 * stops (L8), and clean health on all hosts means that this holds already (L9). Both leave the minority stopped.
 */
final class MinorityCheck {

    private final HostCluster cluster;

    MinorityCheck(HostCluster cluster) {
        this.cluster = cluster;
    }

    /** Ends the faults, and checks L8 once the groups have settled. */
    void checkSettled() {
        cluster.settle();
        stopMinority("L8", "after the faults ended");
        cluster.coverage.count(HostCounter.MINORITY_STOPS);
    }

    /** Ends the faults, and checks L9 after the very event that makes health clean. Returns false if none does. */
    boolean checkOnceHealthy() {
        cluster.endFaults();
        if (!cluster.advanceUntil(MAX_WAIT, this::isHealthClean)) {
            return false;
        }
        if (!cluster.isSettled()) {
            cluster.coverage.count(HostCounter.EARLY_MINORITY_STOPS);
        }
        stopMinority("L9", "as soon as health was clean");
        return true;
    }

    private boolean isHealthClean() {
        return cluster.hosts.stream()
                .allMatch(host ->
                        host.isUp() && host.runtime().health().problems().isEmpty());
    }

    private void stopMinority(String invariant, String when) {
        List<SimulatedHost> victims = chooseVictims();
        victims.forEach(SimulatedHost::crash);
        cluster.clients.requireService(
                invariant,
                "with " + victims + " stopped " + when,
                cluster.groups.stream()
                        .filter(group -> isMinority(victims, group))
                        .toList());
    }

    /**
     * Only one minority can be tried, because the elections that follow may repair what was wrong. So this takes one that a group
     * would not survive according to its disks, or else a largest one that includes a leader.
     */
    private List<SimulatedHost> chooseVictims() {
        List<List<SimulatedHost>> fatal = new ArrayList<>();
        List<List<SimulatedHost>> withLeader = new ArrayList<>();
        for (SimulatedGroup group : cluster.groups) {
            for (List<SimulatedHost> minority : largestMinorities(group)) {
                if (!canElectWithout(minority, group)) {
                    fatal.add(minority);
                } else if (group.leaderOn(minority).isPresent()
                        || group.leaderOn(group.hosts).isEmpty()) {
                    withLeader.add(minority);
                }
            }
        }
        return cluster.pick(fatal.isEmpty() ? withLeader : fatal);
    }

    private static List<List<SimulatedHost>> largestMinorities(SimulatedGroup group) {
        int hosts = group.hosts.size();
        return IntStream.range(1, 1 << hosts)
                .filter(bits -> Integer.bitCount(bits) == (hosts - 1) / 2)
                .mapToObj(bits -> IntStream.range(0, hosts)
                        .filter(bit -> (bits >> bit & 1) == 1)
                        .mapToObj(group.hosts::get)
                        .toList())
                .toList();
    }

    private static boolean canElectWithout(List<SimulatedHost> victims, SimulatedGroup group) {
        return group.oracle.canElect(group.hosts.stream()
                .filter(host -> !victims.contains(host))
                .map(host -> host.member.id())
                .toList());
    }

    private static boolean isMinority(List<SimulatedHost> victims, SimulatedGroup group) {
        return 2 * group.hosts.stream().filter(victims::contains).count() < group.hosts.size();
    }
}
