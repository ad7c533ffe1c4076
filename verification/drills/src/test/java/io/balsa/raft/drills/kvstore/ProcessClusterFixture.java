package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.examples.kvstore.demo.WriteLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** The base of the tests that operate one cluster of kvstore processes. It kills them after each test. */
abstract class ProcessClusterFixture {

    static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    LocalCluster cluster;
    Operator operator;

    /** Creates the cluster from the jar, and starts none of its servers. */
    final void create(LocalCluster.Options options) throws IOException {
        create(Jar.path().toString(), options);
    }

    final void create(String classPath, LocalCluster.Options options) throws IOException {
        cluster = new LocalCluster(directory, classPath, options);
        operator = new Operator(cluster);
    }

    @AfterEach
    final void killServers() {
        cluster.close();
    }

    final void awaitLog(long server, String text) {
        assertThat(LocalCluster.await(PATIENCE, () -> hasLogged(server, text)))
                .as("server %d logs: %s", server, text)
                .isTrue();
    }

    final boolean hasLogged(long server, String text) {
        try {
            return Files.readString(cluster.logOf(server)).contains(text);
        } catch (IOException e) {
            return false;
        }
    }

    static void awaitMore(WriteLoad load) {
        awaitMore(load, 300);
    }

    static void awaitMore(WriteLoad load, int writes) {
        assertThat(load.awaitMore(writes, PATIENCE))
                .as("%d more writes are acknowledged in time", writes)
                .isTrue();
    }
}
