package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.Divergence;
import io.balsa.raft.Levels;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.internal.core.message.HashReport;
import io.balsa.raft.internal.node.TallyCluster.Server;
import io.balsa.raft.internal.shared.session.SessionRequest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("HashRestartsTest: The comparison of results")
class HashRestartsTest {

    private static final Duration LONG = Duration.ofSeconds(6);
    private static final SupportedLevels LEVEL_FOUR = new SupportedLevels(4, 1, 1);

    @AutoClose
    private TallyCluster cluster = new TallyCluster(3, build(0));

    private static RaftConfig build(int version) {
        return RaftConfig.builder()
                .divergenceInterval(32)
                .resultsVersion(version)
                .snapshots(SnapshotConfig.builder().trailingEntries(0).build())
                .build();
    }

    private void replaceCluster(int size, int version, SupportedLevels levels) {
        cluster.close();
        cluster = new TallyCluster(size, build(version), levels);
    }

    private Server follower(int number) {
        return cluster.others(cluster.leader()).get(number);
    }

    private long lastIndex() {
        return cluster.leader().node.status().lastIndex();
    }

    private void traffic(int commands) {
        cluster.fillUpTo(lastIndex() + commands);
        cluster.advance(LONG);
    }

    private <T> T done(CompletableFuture<T> future) {
        cluster.advance(LONG);
        assertThat(future).isCompleted();
        return future.join();
    }

    private void deploy(Server server, int version) {
        server.deploy(build(version));
        cluster.advance(LONG);
    }

    private void snapshotAndDeploy(Server server, int version) {
        done(server.node.snapshots().trigger());
        deploy(server, version);
    }

    /** Makes each of these servers miscount another command, and returns the first index. */
    private long miscount(Server... servers) {
        long first = lastIndex() + 1;
        for (int i = 0; i < servers.length; i++) {
            long wrong = first + i;
            servers[i].tally.errAt(index -> index == wrong);
        }
        traffic(servers.length + 1);
        return first;
    }

    private void assertHealthy() {
        cluster.servers()
                .forEach(server -> assertThat(server.node.health().problems()).isEmpty());
    }

    private static void assertQuarantined(Server server, long index) {
        assertThat(server.node.divergences()).extracting(Divergence::firstIndex).containsExactly(index);
        assertThat(server.node.health().ready()).isFalse();
    }

    private static void assertReports(Server server, long index) {
        assertThat(server.node.metrics().firstDifferingIndex()).isEqualTo(index);
        assertThat(sentences(server, Kind.REPLICAS_DIFFER)).contains("from index " + index + " on");
        assertThat(server.node.health().ready()).isTrue();
    }

    private static String sentences(Server server, Kind kind) {
        return server.node.health().problems().stream()
                .filter(problem -> problem.kind() == kind)
                .toList()
                .toString();
    }

    @Test
    @DisplayName("covers a quiet group without a log entry, and names the way back")
    void quiet() {
        Server wrong = follower(0);

        long index = miscount(wrong);

        assertQuarantined(wrong, index);
        assertThat(lastIndex()).isEqualTo(index + 1);
        assertThat(sentences(wrong, Kind.DIVERGED)).contains("resultsVersion", "rebuildState()");
    }

    @Test
    @DisplayName("repeats lost reports")
    void lostReports() {
        cluster.lose(HashReport.class::isInstance);
        long index = miscount(follower(0));

        cluster.lose(message -> false);
        cluster.advance(Duration.ofSeconds(20));

        assertQuarantined(follower(0), index);
    }

    @Test
    @DisplayName("covers a replay in a quiet group")
    void replay() {
        traffic(2);
        long last = lastIndex();

        cluster.beforeStart = tally -> tally.errAt(index -> index == last);
        follower(0).deploy(build(0));
        cluster.advance(LONG);

        assertQuarantined(follower(0), last);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("survives a declared deployment and its rollback, and resumes")
    @Tag("long")
    void deployment(boolean snapshots) {
        for (int version : List.of(1, 0, 2)) {
            for (Server server : cluster.servers()) {
                traffic(40);
                if (snapshots) {
                    done(server.node.snapshots().trigger());
                }
                deploy(server, version);
            }
            assertHealthy();
        }
        assertThat(cluster.logged(Level.ERROR)).isEmpty();

        assertQuarantined(cluster.server(3), miscount(cluster.server(3)));
    }

    @Test
    @DisplayName("names a single deployed node, and covers it again after its rollback")
    void canary() {
        Server canary = follower(0);
        deploy(canary, 7);
        traffic(40);
        assertThat(sentences(cluster.leader(), Kind.VERSIONS_DIFFER)).contains("node " + canary.id + " has 7");

        snapshotAndDeploy(canary, 0);

        assertHealthy();
        assertQuarantined(canary, miscount(canary));
    }

    @Test
    @DisplayName("covers a cluster that starts with a declared version")
    void newCluster() {
        replaceCluster(3, 3, SupportedLevels.DEFAULT);

        assertHealthy();
        assertQuarantined(follower(0), miscount(follower(0)));
    }

    @Test
    @DisplayName("ignores a retry that returns the kept results of different builds")
    void retry() {
        Server canary = follower(0);
        deploy(canary, 1);
        RaftNode leader = cluster.leader().node;
        long session = done(RaftSession.open(leader.sessions(), 1000, SessionRetry.never()))
                .id();
        byte[] request = new SessionRequest.Command(session, 1, 0, ByteBuffer.allocate(1)).encode();
        done(leader.sessions().propose(request.clone()));
        snapshotAndDeploy(canary, 0);

        done(leader.sessions().propose(request));

        assertHealthy();
    }

    @Test
    @DisplayName("finds a difference from before a restart of the hashes in a member that was down")
    void sealed() {
        replaceCluster(5, 0, SupportedLevels.DEFAULT);
        Server absent = follower(0);
        absent.stop();
        long wrong = lastIndex() + 1;
        deploy(follower(1), 1);
        traffic(3);
        snapshotAndDeploy(follower(1), 0);

        absent.start();
        absent.tally.errAt(index -> index == wrong);
        cluster.advance(LONG);

        assertQuarantined(absent, wrong);
    }

    @Test
    @DisplayName("reports a difference without a majority on every node, through snapshots and restarts")
    @Tag("long")
    void recorded() {
        long index = miscount(follower(0), follower(1));
        cluster.servers().forEach(server -> assertReports(server, index));

        cluster.servers().forEach(server -> snapshotAndDeploy(server, 1));

        cluster.servers().forEach(server -> assertReports(server, index));
    }

    @Test
    @DisplayName("goes on after a recorded difference")
    void notBlinded() {
        Server leader = cluster.leader();
        miscount(follower(0), follower(1)); // the followers now have the same count
        long index = lastIndex() + 1;

        traffic(1);

        assertQuarantined(leader, index);
    }

    @Test
    @DisplayName("appends one entry while two voters keep differing")
    @Tag("long")
    void twoVoters() {
        replaceCluster(2, 0, SupportedLevels.DEFAULT);
        long index = miscount(follower(0));

        traffic(40);
        traffic(40);

        assertThat(lastIndex()).isEqualTo(index + 2 + 80);
        cluster.servers().forEach(server -> assertReports(server, index));
    }

    @Test
    @DisplayName("ends its report when the state is replaced")
    void replaced() {
        replaceCluster(2, 0, SupportedLevels.DEFAULT);
        Server wrong = follower(0);
        miscount(wrong);
        snapshotAndDeploy(cluster.leader(), 0);

        deploy(wrong, 0);

        assertHealthy();
    }

    @Test
    @DisplayName("lets a returning third voter decide")
    void thirdVoter() {
        Server absent = follower(1);
        absent.stop();
        long index = miscount(follower(0));
        assertReports(follower(0), index);

        absent.start();
        cluster.advance(LONG);

        assertQuarantined(follower(0), index);
    }

    @Test
    @DisplayName("ends its report on acceptance, and reports the next difference")
    void accepted() {
        replaceCluster(2, 0, SupportedLevels.DEFAULT);
        miscount(follower(0));

        done(cluster.leader().node.features().acceptDivergence());

        cluster.servers().forEach(server -> snapshotAndDeploy(server, 0));
        assertHealthy();
        long index = lastIndex() + 1;
        traffic(1);
        assertReports(follower(0), index);
    }

    @Test
    @DisplayName("reports a difference at level 4 without a log entry, and cannot accept it")
    void differenceAtLevelFour() {
        replaceCluster(2, 0, LEVEL_FOUR);
        long index = miscount(follower(0));

        CompletableFuture<Void> acceptance = cluster.leader().node.features().acceptDivergence();
        cluster.advance(LONG);

        assertReports(cluster.leader(), index);
        assertThat(lastIndex()).isEqualTo(index + 1);
        assertThatThrownBy(() -> acceptance.getNow(null)).hasCauseInstanceOf(ChangeRefusedException.class);
    }

    @Test
    @DisplayName("pauses for a declaration at level 4, until level 5 is active")
    @Tag("long")
    void declarationAtLevelFour() {
        replaceCluster(3, 0, LEVEL_FOUR);
        cluster.supportAllLevels();
        for (Server server : cluster.servers()) {
            deploy(server, 1);
            traffic(40);
        }
        assertThat(sentences(follower(0), Kind.VERSIONS_DIFFER)).contains("activate library level 5");

        done(cluster.leader().node.features().activate(new Levels(5, 1)));

        assertHealthy();
        assertQuarantined(follower(0), miscount(follower(0)));
    }
}
