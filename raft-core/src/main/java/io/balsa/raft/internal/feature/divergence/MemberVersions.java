package io.balsa.raft.internal.feature.divergence;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.VersionReport;
import io.balsa.raft.internal.runtime.state.HashEpoch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The latest {@link VersionReport} of each member. Owned by a leader's consensus thread; any thread may call {@link #problems}. */
final class MemberVersions {

    private volatile List<VersionReport> reports = List.of();

    void put(VersionReport report) {
        List<VersionReport> next = without(earlier -> earlier.from().equals(report.from()));
        next.add(report);
        reports = List.copyOf(next);
    }

    /** Forgets a member that has restarted, perhaps with a build that has other versions. */
    void forget(NodeId server) {
        reports = without(report -> report.from().equals(server));
    }

    void retain(Membership membership) {
        reports = without(report -> !membership.contains(report.from()));
    }

    private List<VersionReport> without(Predicate<VersionReport> obsolete) {
        List<VersionReport> rest = new ArrayList<>(reports);
        rest.removeIf(obsolete);
        return rest;
    }

    /** The results version of a quorum, if some member of that version cannot be compared until the hashes restart. */
    OptionalInt awaitingRestart(HashEpoch epoch, DivergenceCheck check) {
        for (int i = 0; i < reports.size(); i++) {
            int version = reports.get(i).resultsVersion();
            boolean uncompared =
                    version != epoch.resultsVersion() || reports.get(i).unknownInEpoch() == epoch.startIndex();
            if (uncompared && check.isQuorum(running(version))) {
                return OptionalInt.of(version);
            }
        }
        return OptionalInt.empty();
    }

    private Set<NodeId> running(int version) {
        return reports.stream()
                .filter(report -> report.resultsVersion() == version)
                .map(VersionReport::from)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    List<RaftHealth.Problem> problems() {
        Optional<String> engines = describe(VersionReport::engineVersion)
                .map(list ->
                        "members run different database engines, which can store different values for one command: "
                                + list + ". Give all members the same version, then run 'balsa verify'");
        Optional<String> results = describe(VersionReport::resultsVersion)
                .map(list -> "members differ in their resultsVersion, so not all results are compared: " + list
                        + ". Finish the deployment or roll it back");
        return Stream.concat(engines.stream(), results.stream())
                .map(sentence -> new RaftHealth.Problem(RaftHealth.Kind.VERSIONS_DIFFER, sentence))
                .toList();
    }

    /** Lists the members that name a version, if those versions differ. */
    private Optional<String> describe(Function<VersionReport, Object> version) {
        List<VersionReport> named = without(report -> version.apply(report).equals(""));
        if (named.stream().allMatch(report -> version.apply(report).equals(version.apply(named.getFirst())))) {
            return Optional.empty();
        }
        return Optional.of(named.stream()
                .sorted(Comparator.comparing(VersionReport::from))
                .map(report -> "node " + report.from().value() + " has " + version.apply(report))
                .collect(Collectors.joining(", ")));
    }
}
