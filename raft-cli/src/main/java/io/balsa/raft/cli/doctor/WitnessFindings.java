package io.balsa.raft.cli.doctor;

import io.balsa.raft.cli.doctor.Doctor.Diagnosis;
import io.balsa.raft.cli.doctor.Doctor.Finding;
import io.balsa.raft.cli.host.GroupView;
import io.balsa.raft.cli.host.Replica;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The findings about a witness, and what a witness changes in the recovery from a lost quorum. */
record WitnessFindings(GroupFindings groups) {

    static final String RUNBOOK = "see 'When something fails' in docs/operating/witness.md";

    /** The problems of a witness that stop commands, or keep the witness from voting. */
    Optional<Diagnosis> blocked() {
        return own(Finding.NO_QUORUM, "WITNESS", Replica::leads, "nothing is served until then")
                .or(
                        () -> own(
                                Finding.DISK_FULL,
                                "DISK_FULL",
                                _ -> true,
                                "free disk space; if a member is away, start it or 'demote' it, which releases the witness's log"))
                .or(() -> own(
                        Finding.UNHEALTHY,
                        "WITNESS",
                        witness -> !witness.isWorking() && !witness.hasVoter(witness.host()),
                        "a group has at most one witness"))
                .or(() -> groups.first(Finding.UNHEALTHY, WitnessFindings::onlyWitnesses));
    }

    /** A witness never bootstraps, so such a new cluster would wait for an election for ever. */
    private static Optional<String> onlyWitnesses(GroupView group) {
        List<Long> voters = group.current().voters();
        if (voters.isEmpty() || !group.holders().isEmpty() || !voters.stream().allMatch(group::isWitness)) {
            return Optional.empty();
        }
        return Optional.of(
                "the voters " + voters + " all run as witnesses, so none can start the cluster; a group has at"
                        + " most one witness, so restart the others as full replicas with empty directories");
    }

    private Optional<Diagnosis> own(Finding finding, String kind, Predicate<Replica> wanted, String advice) {
        return groups.first(
                finding,
                group -> group.replicas().values().stream()
                        .filter(replica -> replica.isWitness() && wanted.test(replica))
                        .flatMap(witness -> ServerReport.of(witness.json()).problem(kind).stream()
                                .map(problem ->
                                        "node " + witness.host() + ": " + problem + "; " + advice + "; " + RUNBOOK))
                        .findFirst());
    }

    /** Adds to a lost quorum which node to force. Forcing the witness would erase the state, even if its log is the newest. */
    Diagnosis withRecovery(Diagnosis diagnosis) {
        return groups.first(
                        Finding.NO_QUORUM,
                        group -> group.current().memberIds().stream()
                                .filter(id -> diagnosis.finding() == Finding.NO_QUORUM && group.isWitness(id))
                                .findFirst()
                                .map(id -> diagnosis.sentence() + ". Node " + id
                                        + " is a witness, which has no state, so never force it. "
                                        + survivor(group, id)))
                .orElse(diagnosis);
    }

    private static String survivor(GroupView group, long witness) {
        Optional<Replica> best = group.holders().stream()
                .filter(replica -> !replica.isWitness() && !replica.hasOtherHistoryThan(group.current()))
                .max(Comparator.comparingLong(Replica::lastIndex));
        if (best.isEmpty()) {
            return "No full replica with data has answered; if all are lost, restore a backup with 'restore FILE"
                    + " --replay DIR', where DIR is the witness's directory, which holds later writes: do not empty it";
        }
        long lastIndex = best.get().lastIndex();
        String keep = ", which forcing loses; to keep them, start the witness beside node "
                + best.get().host() + ", with enough voters for a quorum";
        return "If the quorum cannot return, force a full replica: of those that answered, node "
                + best.get().host()
                + " has the longest log"
                + group.on(witness)
                        .map(own -> own.lastIndex() > lastIndex
                                ? ". Only the witness holds entries " + (lastIndex + 1) + " to " + own.lastIndex()
                                        + keep
                                : "")
                        .orElse(". The witness may hold entries after " + lastIndex + keep);
    }
}
