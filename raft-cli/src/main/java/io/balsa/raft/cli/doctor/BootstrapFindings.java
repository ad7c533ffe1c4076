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

/**
 * The findings for a group whose voters are empty: it is new, or it has lost their disks. A bootstrap is advised only if every
 * server has answered, and none has data of the group or remembers any.
 *
 * @param silent how many servers were asked and did not answer
 */
record BootstrapFindings(GroupFindings groups, int silent, boolean selfManaged) {

    /** Empty servers wait, and nothing suggests that the group has existed before. */
    Optional<Diagnosis> newGroup() {
        return groups.first(Finding.AWAITS_BOOTSTRAP, group -> {
            if (!group.holders().isEmpty()
                    || !remembering(group).isEmpty()
                    || group.replicas().values().stream().noneMatch(Replica::awaitsBootstrap)) {
                return Optional.empty();
            }
            String waiting = "nodes " + group.replicas().keySet() + " are empty, and wait for " + name(group)
                    + " to be started. ";
            List<Long> absent = absent(group.current().memberIds());
            if (silent > 0 || !absent.isEmpty()) {
                return Optional.of(
                        waiting + (absent.isEmpty() ? "Other nodes" : "Nodes " + absent)
                                + " did not answer and may have data: start them or let them finish starting, name them in --cluster and run 'doctor' again");
            }
            return Optional.of(waiting + "If it has run before, start the servers that may still have its data, spares"
                    + " included. If it is new, run 'bootstrap" + (groups.hosted() ? " --group " + group.group() : "")
                    + "' with every server in --cluster");
        });
    }

    /** Every voter is empty, but learners have the data, or empty servers remember that it existed. */
    Optional<Diagnosis> lostVoters() {
        return groups.first(
                Finding.NO_QUORUM, group -> group.holders().isEmpty() ? unknownSurvivor(group) : recovery(group));
    }

    private Optional<String> unknownSurvivor(GroupView group) {
        List<Long> remembering = remembering(group);
        // An initial voter that did not answer is the likeliest survivor, and other findings name it.
        if (remembering.isEmpty() || !absent(group.current().voters()).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("nodes " + remembering + " are empty, but know that " + name(group) + " has had data. A"
                + " server that did not answer may have it: start the servers that joined later, add them to --cluster"
                + " and run 'doctor' again. If every copy is gone, see 'Evidence of an earlier cluster' in"
                + " docs/operating/bootstrap.md");
    }

    private Optional<String> recovery(GroupView group) {
        Replica current = group.current();
        List<Long> voters = current.voters();
        List<Replica> survivors = group.holders().stream()
                .filter(replica -> !replica.hasOtherHistoryThan(current))
                .toList();
        List<Replica> full =
                survivors.stream().filter(replica -> !replica.isWitness()).toList();
        if (full.isEmpty() || !current.groupHasCommitted() || !voters.stream().allMatch(id -> isEmpty(group, id))) {
            return Optional.empty();
        }
        Replica best = Collections.max(
                full, Comparator.comparingLong(Replica::lastIndex).thenComparingLong(Replica::term));
        List<Long> ids = survivors.stream().map(Replica::host).toList();
        List<Long> others = ids.stream().filter(id -> id != best.host()).toList();
        List<Long> absent = absent(current.memberIds());
        return Optional.of("the voters " + voters + " of " + name(group) + " have lost their data, and only nodes "
                + ids + ", which do not vote, have a copy. "
                + (absent.isEmpty()
                        ? ""
                        : "Nodes " + absent
                                + " did not answer and may have more: if you can, start them or let them finish starting, name them"
                                + " in --cluster and run 'doctor' again. ")
                + (groups.hosted() ? "If the group was ended, destroy those replicas. " : "")
                + "The best survivor is node " + best.host() + ", with " + best.lastIndex() + " entries. If no lost"
                + " disk can be brought back, recover from it as in 'Quorum loss' in docs/operating/recovery.md, which loses"
                + " the writes that it lacks: "
                + force(
                        best,
                        ids,
                        others.stream().filter(id -> !group.isWitness(id)).toList()) + rejoin(group, best, others));
    }

    /** A host that has lost its disk has no replica at all. */
    private boolean isEmpty(GroupView group, long id) {
        return groups.answering().contains(id)
                && group.on(id).map(replica -> replica.lastIndex() == 0).orElse(true);
    }

    /** The reports lack the term of the last entry, so a longer log may end in entries that a later leader has replaced. */
    private String force(Replica best, List<Long> survivors, List<Long> others) {
        String group = groups.hosted() ? " --group " + best.group() : "";
        return "(1) stop nodes " + (groups.hosted() ? List.of(best.host()) : survivors)
                + " and copy their directories"
                + (others.isEmpty()
                        ? ""
                        : "; if 'log info" + group + "' shows a last entry of a higher term on one of " + others
                                + ", that server is the best survivor instead")
                + "; (2) run 'force-membership --data DIR" + group + " --id " + best.host() + " --address "
                + best.member(best.host()).map(Member::address).orElse("URL") + " --yes'; (3) start node "
                + best.host() + " as before; (4) ";
    }

    private String rejoin(GroupView group, Replica best, List<Long> others) {
        List<Long> voters = group.current().voters();
        if (groups.hosted()) {
            int id = best.group();
            String destroy = "run 'group destroy " + id + " --host ID --yes' for each of " + others + ", then ";
            return (others.isEmpty() ? "" : destroy) + "run 'group join " + id
                    + " --host ID' and 'add ID ADDRESS --group " + id + "' for each of " + voters;
        }
        String wipe = "empty the directories of " + others + " and start them";
        if (selfManaged) {
            return (others.isEmpty() ? "wait" : wipe)
                    + ". The empty servers rejoin by themselves, after 'policy resume' if the policy is paused";
        }
        String add = "run 'add ID ADDRESS' for each of " + voters;
        return others.isEmpty()
                ? add
                : wipe + " with --join, then " + add + ", and 'add ID ADDRESS --learner' for each of " + others;
    }

    private String name(GroupView group) {
        return groups.hosted() ? "group " + group.group() : "the cluster";
    }

    private static List<Long> remembering(GroupView group) {
        return group.replicas().values().stream()
                .filter(Replica::isEmptyInExistingGroup)
                .map(Replica::host)
                .toList();
    }

    private List<Long> absent(List<Long> ids) {
        return ids.stream().filter(id -> !groups.answering().contains(id)).toList();
    }
}
