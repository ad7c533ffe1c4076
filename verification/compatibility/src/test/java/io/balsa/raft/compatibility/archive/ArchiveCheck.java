package io.balsa.raft.compatibility.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Levels;
import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.storage.file.StoreInspection;
import io.balsa.raft.storage.file.StoreReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;

/** Runs this build on copies of an archive, and compares its answers with the release's. */
final class ArchiveCheck {

    /** Starts the message of a failure that is due to other answers. */
    static final String OTHER_ANSWERS = "the answers ";

    private final Archive archive;
    private final ArchiveKind kind;
    private final Path scratch;

    ArchiveCheck(Archive archive, Path scratch) {
        this.archive = archive;
        this.kind = archive.kind();
        this.scratch = scratch;
    }

    void run() throws IOException {
        Path resumed = scratch.resolve("resumed");
        archive.unpack(resumed);
        verifyStores(resumed);
        if (Files.exists(resumed.resolve(ArchiveCluster.DATABASES))) {
            rebuildDatabases();
        }
        try (ArchiveCluster cluster = ArchiveCluster.start(kind, resumed)) {
            Workload workload = new Workload(cluster, resumed);
            expectStoredAnswers("after opening", workload);
            workload.activate(Levels.LATEST_LIBRARY);
            workload.sendSequel();
            expect("after the sequel", workload.answers(), archive.answersAfterSequel());
        }
        try (ArchiveCluster cluster = ArchiveCluster.start(kind, resumed)) {
            Workload workload = new Workload(cluster, resumed);
            expect("after a restart", workload.answers(), archive.answersAfterSequel());
            assertThat(workload.levels()).allMatch(line -> line.contains("library " + Levels.LATEST_LIBRARY + ","));
            letNewServerLead(cluster);
            expect("of a new member", workload.answers(), archive.answersAfterSequel());
            assertNoDivergence(cluster);
        }
    }

    /** In a cluster, repair from peers would hide a file that this build cannot read. */
    private void verifyStores(Path directory) {
        for (int server = 1; server <= kind.servers(); server++) {
            Path store = ArchiveCluster.storeOf(directory, server);
            for (int group : kind.groups()) {
                try (StoreInspection replica =
                        kind.isHost() ? StoreInspection.of(store, group) : StoreInspection.of(store)) {
                    StoreReport report = replica.verify(StoreInspection.Progress.NONE);
                    assertThat(report.isSound())
                            .as("group %d in %s is sound: %s", group, store, report)
                            .isTrue();
                }
            }
        }
    }

    /** A state in memory needs no such step, because every start rebuilds it. */
    private void rebuildDatabases() throws IOException {
        Path rebuilt = scratch.resolve("rebuilt");
        archive.unpack(rebuilt);
        Directories.delete(rebuilt.resolve(ArchiveCluster.DATABASES));
        try (ArchiveCluster cluster = ArchiveCluster.start(kind, rebuilt)) {
            expectStoredAnswers("after a replay", new Workload(cluster, rebuilt));
        }
    }

    /** The new server leads, so that the sessions' answers come from its own replay. */
    private void letNewServerLead(ArchiveCluster cluster) {
        int id = cluster.addServer();
        for (int group : kind.groups()) {
            assertThat(cluster.node(id, group).snapshots().latest().isPresent())
                    .as("the new member of group %d got a snapshot in place of the old entries", group)
                    .isEqualTo(kind.lacksFirstEntries());
            try {
                cluster.onLeader(group, leader -> leader.transferLeadership(id));
            } catch (CompletionException e) {
                assertNoDivergence(cluster); // a replay with other results may have quarantined it already
                throw e;
            }
        }
    }

    private void assertNoDivergence(ArchiveCluster cluster) {
        for (int group : kind.groups()) {
            for (ArchiveCluster.Replica replica : cluster.replicas(group)) {
                assertThat(replica.node().divergences())
                        .as(OTHER_ANSWERS + "that replicas compare in group %d", group)
                        .isEmpty();
            }
        }
    }

    private void expectStoredAnswers(String when, Workload workload) throws IOException {
        List<String> answers = new ArrayList<>(kind.isKvstore() ? List.of() : workload.levels());
        answers.addAll(workload.answers());
        expect(when, answers, archive.storedAnswers());
    }

    private static void expect(String when, List<String> actual, List<String> expected) {
        assertThat(actual).as(OTHER_ANSWERS + when).containsExactlyElementsOf(expected);
    }
}
