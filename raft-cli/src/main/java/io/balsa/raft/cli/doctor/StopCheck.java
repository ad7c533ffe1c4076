package io.balsa.raft.cli.doctor;

import io.balsa.raft.cli.doctor.Doctor.Diagnosis;
import io.balsa.raft.cli.doctor.Doctor.Finding;
import io.balsa.raft.cli.host.GroupView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Answers {@code doctor --may-stop}: whether each group keeps a majority of voters that have caught up, can vote and reach each
 * other. The servers to be stopped need not be healthy, and problems that cost no group its quorum do not count.
 */
final class StopCheck {

    private final Set<Long> stopping;
    private final Map<Long, ServerReport> reports = new TreeMap<>();
    private final Census census;
    private final boolean hosted;

    StopCheck(Set<Long> stopping, Collection<ServerReport> reports, Census census) {
        this.stopping = stopping;
        this.census = census;
        reports.forEach(report -> this.reports.put(report.id(), report));
        hosted = reports.stream().anyMatch(report -> report.host().isPresent());
    }

    Diagnosis diagnose() {
        List<String> objections = new ArrayList<>();
        stopping.forEach(id -> unseen(id).ifPresent(objections::add));
        census.groups().forEach(group -> objection(group).ifPresent(objections::add));
        String servers = stopping.size() == 1 ? "node " + stopping.iterator().next() : "nodes " + stopping;
        if (!objections.isEmpty()) {
            String more = objections.size() > 1 ? " (and " + (objections.size() - 1) + " more)" : "";
            return new Diagnosis(
                    Finding.UNSAFE_TO_STOP, "do not stop " + servers + ": " + objections.getFirst() + more);
        }
        long led = census.groups().stream()
                .filter(group -> group.current().leads()
                        && stopping.contains(group.current().host()))
                .count();
        String advice =
                hosted ? "; 'host drain' moves " + led + " leaders first" : "; 'transfer' moves the leader first";
        return new Diagnosis(Finding.SAFE_TO_STOP, "a quorum remains without " + servers + (led == 0 ? "" : advice));
    }

    /** A mistyped id must not pass, and a silent host may share groups with other silent hosts. */
    private Optional<String> unseen(long id) {
        if (reports.containsKey(id)) {
            return Optional.empty();
        }
        if (census.groups().stream()
                .allMatch(group -> group.current().member(id).isEmpty())) {
            return Optional.of("node " + id + " is no known member and does not answer; check the id and --cluster");
        }
        Set<Long> silent = new TreeSet<>(census.voters());
        silent.removeAll(reports.keySet());
        return hosted && silent.size() > 1
                ? Optional.of("hosts " + silent + " do not answer, so the groups that they share cannot be checked")
                : Optional.empty();
    }

    private Optional<String> objection(GroupView group) {
        List<Long> voters = group.current().voters();
        String name = hosted ? "group " + group.group() : "the cluster";
        if (voters.isEmpty()) {
            return Optional.of("the members of " + name + " are unknown: "
                    + group.current().problem());
        }
        if (voters.stream().noneMatch(stopping::contains)) {
            return Optional.empty();
        }
        if (group.current().leaderId().isEmpty() || group.current().isChanging()) {
            return Optional.of(
                    name + (group.current().isChanging() ? " is changing its membership" : " has no leader"));
        }
        List<Long> sound = new ArrayList<>();
        StringBuilder reasons = new StringBuilder();
        for (long voter : voters) {
            if (!stopping.contains(voter)) {
                obstacle(group, voter, sound)
                        .ifPresentOrElse(
                                obstacle -> reasons.append("; node " + voter + " " + obstacle), () -> sound.add(voter));
            }
        }
        if (2 * sound.size() <= voters.size()) {
            return Optional.of(name + " would keep only " + sound + " of its voters " + voters + reasons);
        }
        boolean isLastToApply = sound.stream().noneMatch(id -> applies(group, id))
                && sound.stream().anyMatch(id -> !group.isWitness(id))
                && voters.stream().anyMatch(id -> stopping.contains(id) && applies(group, id));
        return isLastToApply
                ? Optional.of(name + " would keep no voter that gets past the entry at which the others wait")
                : Optional.empty();
    }

    private static boolean applies(GroupView group, long id) {
        return group.on(id)
                .filter(replica -> !replica.isWitness()
                        && !replica.isStopped()
                        && !replica.openEntry().isObject())
                .isPresent();
    }

    private Optional<String> obstacle(GroupView group, long voter, List<Long> sound) {
        if (!reports.containsKey(voter)) {
            return Optional.of("does not answer");
        }
        // A stuck or rebuilding voter counts, or no corrected build could be deployed.
        boolean votes = group.on(voter)
                .filter(replica -> replica.onlyVotes()
                        && replica.term() == group.current().term()
                        && replica.commitIndex() >= census.goal(group))
                .isPresent();
        return group.obstacle(voter, census.goal(group))
                .filter(_ -> !votes)
                .or(() -> sound.stream()
                        .filter(other -> isBroken(voter, other) || isBroken(other, voter))
                        .findFirst()
                        .map(other -> "has no working link with node " + other));
    }

    private boolean isBroken(long from, long to) {
        ServerReport report = reports.get(from);
        return report != null && report.broken().containsKey(to);
    }
}
