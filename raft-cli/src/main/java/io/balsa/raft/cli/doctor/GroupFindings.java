package io.balsa.raft.cli.doctor;

import io.balsa.raft.cli.doctor.Doctor.Diagnosis;
import io.balsa.raft.cli.doctor.Doctor.Finding;
import io.balsa.raft.cli.host.GroupView;
import io.balsa.raft.cli.host.Replica;
import io.balsa.raft.cluster.Member;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The findings that need a comparison of a group's replicas. Each names the first group that it applies to. */
record GroupFindings(Census census, Set<Long> answering, boolean hosted) {

    static final String RUNBOOK = "see 'Contradicted node' in docs/operating/recovery.md";

    Optional<Diagnosis> first(Finding finding, Function<GroupView, Optional<String>> check) {
        List<String> found = census.groups().stream()
                .flatMap(group -> check.apply(group).stream())
                .toList();
        String more = found.size() > 1 ? " (" + found.size() + " groups are affected)" : "";
        return found.stream().findFirst().map(sentence -> new Diagnosis(finding, sentence + more));
    }

    Optional<Diagnosis> contradiction() {
        return first(
                Finding.CONTRADICTED,
                group -> Optional.of(group.replicas().values().stream()
                                .filter(Replica::isContradicted)
                                .toList())
                        .filter(contradicted -> !contradicted.isEmpty())
                        .map(this::describeChoice));
    }

    private String describeChoice(List<Replica> contradicted) {
        List<Long> ids = contradicted.stream().map(Replica::host).toList();
        Replica best = Collections.max(
                contradicted,
                Comparator.comparing((Replica replica) -> !replica.isWitness())
                        .thenComparingLong(Replica::commitIndex));
        if (best.isWitness()) {
            return "a leader has contradicted the committed entries of node " + best.host()
                    + ", a witness, because disks"
                    + " were rolled back or lost. A witness has no state, so its side can be kept only with a full replica"
                    + " of that side. Stop the clients, and copy the witness's directory; " + RUNBOOK;
        }
        String group = hosted ? " --group " + best.group() : "";
        String discard = hosted
                ? "run 'group destroy " + best.group() + " --host ID --yes'"
                : "stop the server and move its directory away";
        return "a leader has contradicted the committed entries of nodes " + ids
                + (hosted ? " in group " + best.group() : "")
                + ", because disks were rolled back or lost. Each side may have acknowledged writes that the other lacks, and a restart"
                + " changes nothing. Stop the clients, and back up both sides: copy the directories of " + ids
                + ", and run 'snapshot --export FILE --local" + group
                + " --cluster URL' with one running server of each side. Then choose."
                + " To keep the other side, for each of " + ids + " " + discard
                + (hosted ? " and 'host rejoin ID'" : ", then start it as after a lost disk")
                + "; if that side has no quorum by itself, force one of its servers instead, as follows"
                + ". To keep the side of node " + best.host() + ", for each other member " + discard
                + "; then stop node " + best.host() + ", run 'force-membership --data DIR" + group + " --id "
                + best.host()
                + " --address " + best.member(best.host()).map(Member::address).orElse("URL") + " --yes', start it and "
                + (hosted ? "run 'host spread --replicas N --add ID=ADDRESS,...'" : "let the others join") + "; "
                + RUNBOOK;
    }

    Optional<Diagnosis> repair() {
        return first(
                Finding.LAGGING,
                group -> group.replicas().values().stream()
                        .filter(replica ->
                                replica.cannotVote() && replica.leaderId().isPresent() && !group.isOutsider(replica))
                        .findFirst()
                        .map(replica -> "node " + replica.host() + " has lost entries"
                                + (hosted ? " of group " + group.group() : "")
                                + ", because its disk was rolled back, corrupted or replaced. The leader is repairing it, and it"
                                + " cannot vote until it has caught up: wait for it, and do not stop another server"));
    }

    Optional<Diagnosis> split() {
        return first(Finding.FOREIGN_HISTORY, GroupView::split);
    }

    Optional<Diagnosis> lostQuorum() {
        return first(Finding.NO_QUORUM, group -> group.lostQuorum(answering));
    }

    /** A majority of all hosts means nothing: each group needs a majority of its own voters. */
    Optional<Diagnosis> withoutQuorum(String unasked) {
        return first(Finding.NO_QUORUM, group -> {
            List<Long> voters = group.current().voters();
            List<Long> absent =
                    voters.stream().filter(id -> !answering.contains(id)).toList();
            int unusable = absent.size() + group.wiped(answering).size();
            return group.current().leaderId().isEmpty() && !absent.isEmpty() && 2 * unusable >= voters.size()
                    ? Optional.of("no quorum for the groups with the voters " + voters + ", such as group "
                            + group.group() + "; start " + absent + unasked)
                    : Optional.empty();
        });
    }

    Optional<Diagnosis> missingReplica() {
        return first(
                Finding.UNHEALTHY,
                group -> group.current().memberIds().stream()
                        .filter(id ->
                                hosted && answering.contains(id) && group.on(id).isEmpty())
                        .findFirst()
                        .map(id -> "host " + id + " is a member of group " + group.group() + " but has no replica: "
                                + (group.current().groupHasCommitted()
                                        ? "run 'host rejoin " + id + "'"
                                        : "repeat 'group create'")));
    }

    Optional<Diagnosis> lag() {
        return first(
                Finding.LAGGING,
                group -> census.lagging(group)
                        .map(replica -> "node " + replica.host() + " has applied " + replica.appliedIndex() + " of "
                                + census.goal(group) + " entries" + (hosted ? " of group " + group.group() : "")
                                + ": it is catching up, or its disk, network or state machine is too slow"));
    }

    Optional<Diagnosis> withoutLeader() {
        return first(
                Finding.ELECTION,
                group -> group.replicas().values().stream()
                        .filter(replica ->
                                !group.isOutsider(replica) && replica.leaderId().isEmpty())
                        .findFirst()
                        .map(_ -> "a replica of group " + group.group()
                                + " knows no leader: retry in a few seconds, then see 'group list --problems'"));
    }

    Optional<Diagnosis> outsider() {
        return first(
                Finding.UNHEALTHY,
                group -> group.outsiders().stream().findFirst().map(replica -> describeOutsider(group, replica)));
    }

    private String describeOutsider(GroupView group, Replica replica) {
        if (replica.hasOtherHistoryThan(group.current())) {
            return "node " + replica.host() + " has data of group " + group.group()
                    + " from another bootstrap, restore"
                    + " or forced membership than " + group.current().voters()
                    + ": make sure that those have the data that you want before you remove it";
        }
        if (!hosted) {
            return "node " + replica.host() + " is not a member: "
                    + (replica.groupHasCommitted() ? "it was removed, so stop it" : "'add' it, or stop it");
        }
        return "host " + replica.host() + (replica.groupHasCommitted() ? " has an obsolete" : " has an empty")
                + " replica of group "
                + replica.group() + ", of which it is not a member: "
                + (replica.groupHasCommitted() ? "" : "'add' it, or ") + "remove it with 'group delete'";
    }
}
