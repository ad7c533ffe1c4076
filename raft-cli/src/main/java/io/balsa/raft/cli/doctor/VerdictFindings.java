package io.balsa.raft.cli.doctor;

import io.balsa.raft.cli.doctor.Doctor.Diagnosis;
import io.balsa.raft.cli.doctor.Doctor.Finding;
import io.balsa.raft.cli.host.GroupView;
import io.balsa.raft.cli.host.Replica;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;

/**
 * The findings about replicas that have paused at an entry that threw (ADR 297).
 *
 * @param commandLine completes a command of this tool with the program's name and the cluster's options
 */
record VerdictFindings(GroupFindings groups, UnaryOperator<String> commandLine) {

    /** A group that waits serves no caller, so it comes before one with stuck replicas. */
    Optional<Diagnosis> diagnose() {
        return groups.first(Finding.AWAITS_VERDICT, this::waiting).or(() -> groups.first(Finding.STUCK, this::stuck));
    }

    /** Only the leader knows what a verdict waits for. Without a leader, that is the finding. */
    private Optional<String> waiting(GroupView group) {
        JsonNode entry = group.current().openEntry();
        if (!group.current().leads() || !entry.isObject() || isStuck(group.current())) {
            return Optional.empty();
        }
        String event = describe(group, entry, _ -> true);
        if (entry.path("unvouchedTerms").isEmpty()) {
            return Optional.of(event + ", and the verdict waits for "
                    + (entry.path("awaitedMembers").isEmpty()
                            ? "a commit"
                            : "nodes " + numbers(entry, "awaitedMembers"))
                    + ": check their health and their logs");
        }
        String skip = "skip " + entry.path("index").asLong()
                + (groups.hosted() || group.group() != 0 ? " --group " + group.group() : "");
        return Optional.of(event + ", and the group waits, because the leaders of the terms "
                + numbers(entry, "unvouchedTerms")
                + " cannot confirm that it threw there too. One of them may have acknowledged it, and a skip would then lose that write."
                + " If the build has changed since, deploy the previous build. If the cause may be local or temporary, restart the nodes."
                + " If their logs show that every attempt has thrown, also in the earlier processes, run: "
                + commandLine.apply(skip));
    }

    private Optional<String> stuck(GroupView group) {
        return group.replicas().values().stream()
                .filter(replica -> !group.isOutsider(replica) && isStuck(replica))
                .map(Replica::openEntry)
                .max(Comparator.comparingLong(entry -> entry.path("index").asLong()))
                .map(entry -> describe(group, entry, VerdictFindings::isStuck) + ", but " + remedy(group, entry));
    }

    private static String remedy(GroupView group, JsonNode entry) {
        List<Long> applied = ids(
                group, replica -> replica.appliedIndex() >= entry.path("index").asLong());
        String source = applied.isEmpty() ? "a node that does not report" : "node " + applied.getFirst();
        return source + " has applied it. Stuck nodes vote, but serve nothing: restart each "
                + (entry.path("exception").asString("").isEmpty()
                        ? "without BALSA_SKIP_COMMAND"
                        : "with that node's build, once 'doctor --may-stop' agrees");
    }

    private String describe(GroupView group, JsonNode entry, Predicate<Replica> wanted) {
        long index = entry.path("index").asLong();
        String exception = entry.path("exception").asString("");
        return (groups.hosted() ? "group " + group.group() + ": " : "")
                + (exception.isEmpty() ? "the skip setting names the entry" : "the state machine threw " + exception)
                + " at index " + index + " on nodes "
                + ids(
                        group,
                        wanted.and(replica -> replica.openEntry().path("index").asLong(0) == index));
    }

    private static boolean isStuck(Replica replica) {
        return replica.openEntry().path("stuck").asBoolean(false);
    }

    /** Leaves out a witness, which passes every entry without applying it. */
    private static List<Long> ids(GroupView group, Predicate<Replica> wanted) {
        return group.replicas().values().stream()
                .filter(replica -> !replica.isWitness() && !replica.hasOtherHistoryThan(group.current()))
                .filter(wanted)
                .map(Replica::host)
                .toList();
    }

    private static List<Long> numbers(JsonNode entry, String field) {
        return entry.path(field).valueStream().map(JsonNode::asLong).toList();
    }
}
