package io.balsa.raft.internal.host;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** Summarizes the health of a running host, with one problem of each kind for all its groups. */
final class HostHealth {

    private HostHealth() {}

    static RaftHealth of(HostResources host, GroupRegistry groups, StorageMaintenance maintenance) {
        Map<Kind, SortedMap<Integer, String>> found = new EnumMap<>(Kind.class);
        groups.unopened()
                .forEach((id, cause) -> found.computeIfAbsent(Kind.STOPPED, _ -> new TreeMap<>())
                        .put(id, "it could not be opened: " + cause));
        boolean serves = groups.opened().isEmpty() && found.isEmpty();
        for (HostedGroup group : groups.opened()) {
            RaftHealth health = group.node.health();
            serves |= health.ready();
            health.problems()
                    .forEach(problem -> found.computeIfAbsent(problem.kind(), _ -> new TreeMap<>())
                            .putIfAbsent(group.id, problem.sentence()));
        }
        BiConsumer<Integer, String> failing = (id, sentence) ->
                found.computeIfAbsent(Kind.TASK_FAILING, _ -> new TreeMap<>()).putIfAbsent(id, sentence);
        maintenance.failures().forEach(failing);
        groups.undeleted()
                .forEach((id, cause) -> failing.accept(
                        id, "its data could not be deleted, which is retried at the next start: " + cause));
        List<Problem> problems = new ArrayList<>(host.network().clients.problems());
        host.parts().transport().failingTasks().forEach(task -> problems.add(new Problem(Kind.TASK_FAILING, task)));
        if (host.workers().isDiskStalled()) {
            problems.add(new Problem(Kind.DISK_STALLED, "the host's log is stalled"));
            serves = false;
        }
        host.network().directory.conflicts().forEach(conflict -> problems.add(new Problem(Kind.ADDRESS, conflict)));
        host.network().directory.duplicateIds().forEach(id -> problems.add(new Problem(Kind.DUPLICATE_ID, id)));
        found.forEach((kind, sentences) -> problems.add(new Problem(
                kind,
                "group " + sentences.firstKey()
                        + (sentences.size() > 1 ? " (and " + (sentences.size() - 1) + " more)" : "") + ": "
                        + sentences.get(sentences.firstKey()))));
        return new RaftHealth(true, serves, problems);
    }
}
