package io.balsa.raft.testkit.host;

import java.util.List;

/** The episodes whose faults hit the hosts and the links between them. */
final class ServerEpisodes {

    private ServerEpisodes() {}

    /** The episodes that a run draws from. An episode that is listed twice is drawn twice as often. */
    static List<Episode> all(HostCluster cluster) {
        IdleEpisodes idle = new IdleEpisodes(cluster);
        BusyEpisodes busy = new BusyEpisodes(cluster);
        ReplicaEpisodes replicas = new ReplicaEpisodes(cluster);
        StorageEpisodes storage = new StorageEpisodes(cluster);
        LinkEpisodes links = new LinkEpisodes(cluster);
        LeaderEpisodes leaders = new LeaderEpisodes(cluster);
        return List.of(
                new Episode("idleness", idle::stayIdle),
                new Episode("host crash", idle::crashHost),
                new Episode("host pause", idle::pauseHost),
                new Episode("partition", idle::partitionHost),
                new Episode("replica failure", idle::failReplica),
                new Episode("disk stall", idle::stallDisk),
                new Episode("blocked group", busy::blockGroup),
                new Episode("hot group", busy::overloadGroup),
                new Episode("backlog", busy::overloadHosts),
                new Episode("random faults", busy::injectFaults),
                new Episode("random faults", busy::injectFaults),
                new Episode("full disk", busy::fillDisk),
                new Episode("corruption", busy::corruptLog),
                new Episode("rejoin", replicas::deleteAndRejoin),
                new Episode("late join", replicas::joinLate),
                new Episode("lost sector", storage::loseSector),
                new Episode("corrupt snapshot", storage::corruptSnapshot),
                new Episode("catch-up", storage::catchUp),
                new Episode("congestion", links::congest),
                new Episode("late signals", links::delayFramesAndFailureReports),
                new Episode("inherited commands", leaders::inheritCommands),
                new Episode("overwritten activation", leaders::overwriteActivation));
    }

    /**
     * Picks a group that survives the loss of any host. There is always one, because the first group has at least three
     * hosts.
     */
    static SimulatedGroup pickReplicated(HostCluster cluster) {
        return cluster.pick(
                cluster.groups.stream().filter(group -> group.hosts.size() >= 3).toList());
    }
}
