package io.balsa.raft.compatibility;

import static io.balsa.raft.compatibility.Build.CURRENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.compatibility.driver.Server;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.storage.file.StoreInspection;
import io.balsa.raft.storage.file.StoreReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Both versions read and write the commit record. */
@Tag("compatibility")
@DisplayName("CommitRecordIT: A server that is upgraded, rolled back, forced there and upgraded again")
class CommitRecordIT {

    private static final String COUNTER = "kept";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @AutoClose
    private MixedCluster cluster;

    private boolean isHost;

    @ParameterizedTest(name = "{0}")
    @EnumSource(names = {"MEMORY_NODE", "HOST"})
    @Tag("soak")
    @DisplayName("keeps its data and reports no problem, even if it was contradicted before")
    void reportsNoProblem(Server.Kind kind) throws IOException {
        Build release = Build.latestRelease();
        isHost = kind == Server.Kind.HOST;
        cluster = new MixedCluster(kind, 1, directory);
        cluster.start(1, release);
        cluster.startClients(List.of(release));
        cluster.addGroup(0);
        cluster.terminate(1);
        serve(CURRENT, 1);
        try (StoreInspection store = inspect()) {
            assertThat(store.commitRecord().committed().index()).isPositive();
        }

        serve(release, 2);
        forceWithRelease();
        serve(CURRENT, 3);

        recordContradiction();
        cluster.start(1, CURRENT);
        MixedCluster.eventually(() -> assertThat(cluster.problems(1, 0)).contains("CONTRADICTED"));
        cluster.terminate(1);
        forceWithRelease();
        serve(CURRENT, 4);
    }

    private void serve(Build build, long expectedCount) throws IOException {
        cluster.start(1, build);
        assertThat(cluster.propose(0, COUNTER)).isEqualTo(expectedCount);
        MixedCluster.eventually(() -> assertThat(cluster.problems(1, 0)).isEmpty());
        cluster.terminate(1);
    }

    private void forceWithRelease() throws IOException {
        runTool("log", "verify", "--data=" + data());
        String address = "--address=" + cluster.members().get(0).address();
        runTool("force-membership", "--data=" + data(), "--id=1", address, "--yes");
    }

    private void runTool(String... arguments) throws IOException {
        List<String> words = new ArrayList<>(List.of("balsa"));
        words.addAll(List.of(arguments));
        if (isHost) {
            words.add("--group=0");
        }
        cluster.tellClients(words.toArray(String[]::new));
    }

    /** Writes the record with which a contradicted server stops. A sole voter has no leader that could cause it. */
    private void recordContradiction() {
        StoreReport report;
        try (StoreInspection store = inspect()) {
            report = store.overview(StoreInspection.Progress.NONE);
        }
        try (SharedFileStorage host = SharedFileStorage.open(data())) {
            if (isHost) {
                host.open(new NodeIdentity(Server.CLUSTER, report.identity().node(), 1));
            }
            try (Storage storage = isHost ? host.group(0) : FileStorage.open(data())) {
                LogPosition last = storage.open(report.identity(), report.initialMembership())
                        .last();
                storage.writeCommitRecord(new CommitRecord(last, last));
            }
        }
    }

    private StoreInspection inspect() {
        return isHost ? StoreInspection.of(data(), 0) : StoreInspection.of(data());
    }

    private Path data() {
        return cluster.data(1).resolve("raft");
    }
}
