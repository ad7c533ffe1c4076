package io.balsa.raft.testkit.world;

import java.util.List;

/** The episodes whose faults hit the hosts and the links between them. */
final class ServerEpisodes {

    private ServerEpisodes() {}

    /** The choices of a run. An episode that is listed twice is drawn twice as often. */
    static List<Episode> all(HostCluster cluster) {
        IdleEpisodes idle = new IdleEpisodes(cluster);
        BusyEpisodes busy = new BusyEpisodes(cluster);
        ReplicaEpisodes replicas = new ReplicaEpisodes(cluster);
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
                new Episode("late join", replicas::joinLate));
    }
}
