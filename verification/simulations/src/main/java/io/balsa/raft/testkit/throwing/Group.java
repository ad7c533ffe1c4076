package io.balsa.raft.testkit.throwing;

import io.balsa.raft.cluster.Membership;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One Raft group, with a replica on every server. Those outside its membership wait to be added. */
final class Group {

    final ThrowingRun run;
    final int id;
    final Design design;
    final Membership initial;
    final VerdictOracle oracle;
    final Clients clients;

    Group(ThrowingRun run, int id, Membership initial) {
        this.run = run;
        this.id = id;
        this.initial = initial;
        Design drawn = Design.draw(run.draws);
        design = run.script.map(drawn::forScript).orElse(drawn);
        oracle = new VerdictOracle(run);
        clients = new Clients(this);
        run.world.log(this, () -> design + " on " + initial);
    }

    List<Replica> replicas() {
        return run.servers.stream()
                .flatMap(server -> server.replica(this).stream())
                .toList();
    }

    /** The leader of the highest term, among the running replicas. */
    Optional<Replica> leader() {
        return replicas().stream()
                .filter(replica -> replica.node.status().isLeader())
                .max(Comparator.comparingLong(replica -> replica.node.status().term()));
    }

    /** Whether every full member runs, has the state that the committed log prescribes, and has no complaint about it. */
    boolean hasConverged() {
        BitSet expected = oracle.expectedEffects();
        return leader().isPresent()
                && fullMembers()
                        .allMatch(server -> server.replica(this)
                                .filter(replica -> replica.node.status().appliedIndex() == oracle.commitIndex()
                                        && replica.node.health().ready()
                                        && replica.tally.effects().equals(expected))
                                .isPresent());
    }

    Stream<Server> fullMembers() {
        Membership membership =
                leader().map(leader -> leader.node.status().membership()).orElse(initial);
        return run.servers.stream().filter(server -> !server.isWitness && membership.contains(server.id()));
    }

    String describe() {
        return this + " has committed " + oracle.commitIndex() + ": "
                + replicas().stream()
                        .map(each -> "\n  " + each.node.status() + " " + each.node.health())
                        .toList();
    }

    @Override
    public String toString() {
        return "group " + id;
    }
}
