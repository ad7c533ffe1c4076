package io.balsa.raft.testkit.host;

import static io.balsa.raft.testkit.host.HostCluster.MAX_WAIT;

import io.balsa.raft.testkit.coverage.HostCounter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Checks that the groups of a {@link HostRun} have regained their fault tolerance. Once the faults have ended, every
 * group must serve a new client with any minority of its hosts stopped (L8). The same must hold as soon as no host
 * reports a health problem (L9). Both checks leave the minority stopped.
 */
final class MinorityCheck {

    private final HostCluster cluster;

    MinorityCheck(HostCluster cluster) {
        this.cluster = cluster;
    }

    /** Ends the faults, and checks L8 once the groups have settled. */
    void checkToleratesMinorityLossOnceSettled() {
        cluster.settle();
        stopMinority("L8", "after the faults ended");
        cluster.coverage.count(HostCounter.MINORITY_STOPS);
    }

    /**
     * Ends the faults, and checks L9 right after the event that clears the last health problem. Returns false if the
     * problems do not clear.
     */
    boolean checkToleratesMinorityLossOnceHealthy() {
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
     * Chooses the minority to stop. Only one can be tried, because the elections that follow may restore a missing
     * fault tolerance, and so hide it from a second attempt. The first choice is a minority whose loss leaves no
     * electable server, according to the stored state. The second is a minority of maximum size that includes a leader.
     */
    private List<SimulatedHost> chooseVictims() {
        List<List<SimulatedHost>> preventingElection = new ArrayList<>();
        List<List<SimulatedHost>> withLeader = new ArrayList<>();
        for (SimulatedGroup group : cluster.groups) {
            for (List<SimulatedHost> minority : largestMinorities(group)) {
                if (!canElectWithout(minority, group)) {
                    preventingElection.add(minority);
                } else if (group.leaderOn(minority).isPresent()
                        || group.leaderOn(group.hosts).isEmpty()) {
                    withLeader.add(minority);
                }
            }
        }
        return cluster.pick(preventingElection.isEmpty() ? withLeader : preventingElection);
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
