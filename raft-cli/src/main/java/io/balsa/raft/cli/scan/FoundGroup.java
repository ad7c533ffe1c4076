package io.balsa.raft.cli.scan;

import io.balsa.raft.cli.host.GroupView;
import io.balsa.raft.cli.host.Replica;
import java.net.URI;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** One group, as the running hosts list it. Only replicas in its most recent membership are offered as sources. */
public final class FoundGroup {

    private final Servers servers;
    private final List<Replica> replicas;
    private final Replica freshest;

    FoundGroup(Servers servers, List<Replica> replicas) {
        this.servers = servers;
        this.replicas = replicas;
        freshest = Collections.max(replicas, Replica.FRESHNESS);
    }

    public int id() {
        return freshest.group();
    }

    /** The report of the leader, or else of the most recent replica. */
    public Replica freshest() {
        return freshest;
    }

    public URI server(Replica replica) {
        return servers.address(replica.host());
    }

    /** Whether no listed replica is a member, and every member has deleted its own. */
    boolean isLeftover() {
        List<Long> members = freshest.memberIds();
        return current().isEmpty() && !members.isEmpty() && deletedFrom().size() == members.size();
    }

    /** The members that can confirm a read with the leader: the healthy ones first, and among them the leader. */
    public List<Replica> followingLeader() throws GroupFailure {
        List<Replica> sources = members().stream()
                .filter(replica -> replica.leaderId().isPresent())
                .sorted(Comparator.comparing(
                                (Replica replica) -> !replica.problem().isEmpty())
                        .thenComparing(Replica.FRESHNESS.reversed()))
                .toList();
        if (sources.isEmpty()) {
            throw new GroupFailure("it has no leader; its members are " + freshest.memberIds()
                    + ", and replicas run on "
                    + members().stream().map(Replica::host).toList());
        }
        return sources;
    }

    /** The members that run, starting with the one that has applied the most. */
    public List<Replica> members() throws GroupFailure {
        requireOneGroup();
        List<Replica> members = current().stream()
                .filter(replica -> !replica.json().path("state").asString("").equals("stopped"))
                .sorted(Comparator.comparingLong(replica -> -replica.appliedIndex()))
                .toList();
        if (members.isEmpty()) {
            throw new GroupFailure("none of its members runs a replica"
                    + (freshest.problem().isEmpty() ? "" : "; host " + freshest.host() + ": " + freshest.problem()));
        }
        return members;
    }

    private void requireOneGroup() throws GroupFailure {
        for (Replica other : replicas) {
            if (other.leads() && Collections.disjoint(other.memberIds(), freshest.memberIds())) {
                throw new GroupFailure(
                        "hosts " + freshest.host() + " and " + other.host() + " lead different groups with this id");
            }
        }
        Optional<String> split = GroupView.of(replicas).values().stream()
                .flatMap(group -> group.split().stream())
                .findFirst();
        if (split.isPresent()) {
            throw new GroupFailure(split.get());
        }
        // What is left may be a destroyed group's remains or the only copy of its data. Only the operator knows.
        List<Long> deleted = freshest.leads() ? List.of() : deletedFrom();
        long voters = freshest.voters().size();
        if (!deleted.isEmpty()
                && 2 * deleted.stream().filter(freshest::hasVoter).count() >= voters) {
            throw new GroupFailure("its members " + deleted + " have deleted it, but hosts "
                    + replicas.stream().map(Replica::host).toList()
                    + " still have a replica; if it was destroyed, run 'group destroy " + id()
                    + " --host ID --yes' for them, and if it has moved, add its new hosts to --cluster");
        }
    }

    private List<Replica> current() {
        return replicas.stream()
                .filter(replica -> freshest.member(replica.host()).isPresent())
                .toList();
    }

    private List<Long> deletedFrom() {
        return freshest.memberIds().stream()
                .filter(host -> replicas.stream().noneMatch(replica -> replica.host() == host))
                .filter(host -> servers.hasDeleted(host, id()))
                .toList();
    }
}
