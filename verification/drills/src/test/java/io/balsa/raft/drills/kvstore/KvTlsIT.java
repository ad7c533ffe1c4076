package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.kvstore.Certificates;
import io.balsa.raft.examples.kvstore.Relay;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.examples.kvstore.demo.WriteLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("soak")
@DisplayName("KvTlsIT: Three real processes under mutual TLS")
class KvTlsIT extends ProcessClusterFixture {

    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(800);
    private static final List<Long> ALL = List.of(1L, 2L, 3L);
    private static final String CLUSTER = "balsa";

    private final List<Relay> relays = new ArrayList<>();

    private Certificates certificates;

    @BeforeEach
    void start() throws Exception {
        certificates = new Certificates(directory);
        String own = directory.resolve("n{id}").toString();
        create(LocalCluster.Options.of(ALL.size(), ELECTION_TIMEOUT)
                .withExtras("--tls-certificate", own + ".pem", "--tls-key", own + ".key")
                .withExtras("--tls-authorities", certificates.authorities().toString()));
        for (long id : ALL) {
            certificates.make(CLUSTER, id);
            Relay relay = new Relay(cluster.raftAddress(id));
            relays.add(relay);
            cluster.advertise(id, relay.address());
        }
        cluster.startAll();
    }

    @AfterEach
    void closeRelays() throws IOException {
        for (Relay relay : relays) {
            relay.close();
        }
    }

    @Test
    @DisplayName("lose no acknowledged write while certificates are renewed, the leader is paused, and links are cut")
    void loseNoWrites() throws Exception {
        Map<String, String> acknowledged;
        try (WriteLoad load = WriteLoad.start(cluster.clients(), 3)) {
            awaitMore(load);

            renewCertificates(load);
            pauseAFollower();
            pauseTheLeader(load);
            cutOffTheLeader(load);
            cutAllLinks(load);

            awaitMore(load);
            acknowledged = load.finish();
            assertThat(load.unforeseen()).isEmpty();
        }
        operator.assertNothingMissing(ALL, acknowledged);
        report("%d acknowledged writes, all on the three servers", acknowledged.size());
    }

    /** The renewal must be seamless: the same server leads in the same term afterwards. */
    private void renewCertificates(WriteLoad load) throws Exception {
        long leader = operator.awaitLeader();
        long term = operator.stat(leader, "term");
        for (long id : ALL) {
            certificates.renew(CLUSTER, id);
        }
        for (long id : ALL) {
            awaitLog(id, "node=" + id + " loaded a new certificate");
        }
        report("certificates renewed: the next write took %d ms", untilNextWrite(load));
        awaitMore(load);
        assertThat(operator.stat(leader, "term")).isEqualTo(term);
    }

    /** The paused follower's connections stay open, so only its silence reveals the fault. */
    private void pauseAFollower() throws IOException {
        long leader = operator.awaitLeader();
        long follower = leader % ALL.size() + 1;
        String silence = "node=" + leader + " cannot send to node " + follower + " ";
        int before = timesSaid(leader, silence);
        long start = System.nanoTime();
        cluster.pause(follower);
        assertThat(LocalCluster.await(PATIENCE, () -> timesSaid(leader, silence) > before))
                .isTrue();
        report("follower stopped by a signal: its silence was noticed after %d ms", millisSince(start));
        cluster.resume(follower);
        report("follower goes on: it had caught up after %d ms", untilCaughtUp(follower));
    }

    /** Writers that wait for the paused leader are stuck until it resumes. The other writers keep the load going. */
    private void pauseTheLeader(WriteLoad load) throws IOException {
        long leader = operator.awaitLeader();
        cluster.pause(leader);
        report("leader stopped by a signal: another led after %d ms", untilAnotherLeads(leader));
        report("... and the next write took %d ms", untilNextWrite(load));
        cluster.resume(leader);
        report("leader resumed: it had caught up after %d ms", untilCaughtUp(leader));
    }

    private void cutOffTheLeader(WriteLoad load) {
        long leader = operator.awaitLeader();
        Relay relay = relays.get((int) leader - 1);
        relay.cut();
        report("no packet reaches the leader: another led after %d ms", untilAnotherLeads(leader));
        report("... and the next write took %d ms", untilNextWrite(load));
        awaitMore(load);
        relay.heal();
        report("link healed: the former leader had caught up after %d ms", untilCaughtUp(leader));
    }

    private void cutAllLinks(WriteLoad load) {
        relays.forEach(Relay::cut);
        assertThat(LocalCluster.await(PATIENCE, () -> cluster.leader() == 0))
                .as("no leader stays without a majority")
                .isTrue();
        relays.forEach(Relay::heal);
        report("all links cut and healed: the next write took %d ms", untilNextWrite(load));
    }

    /** Asks only the other servers, because the former leader may not reply. */
    private long untilAnotherLeads(long former) {
        long start = System.nanoTime();
        assertThat(LocalCluster.await(
                        PATIENCE,
                        () -> ALL.stream()
                                .filter(id -> id != former)
                                .anyMatch(id -> cluster.stats(id)
                                        .path("role")
                                        .asString("")
                                        .equals("leader"))))
                .as("a server other than %d leads", former)
                .isTrue();
        return millisSince(start);
    }

    private static long untilNextWrite(WriteLoad load) {
        load.watch();
        return load.awaitFirst(PATIENCE)
                .orElseThrow(() -> new AssertionError("no write is acknowledged"))
                .toMillis();
    }

    private long untilCaughtUp(long server) {
        long start = System.nanoTime();
        operator.awaitCaughtUp(server);
        return millisSince(start);
    }

    private static long millisSince(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos).toMillis();
    }

    private int timesSaid(long server, String text) {
        try {
            return Files.readString(cluster.logOf(server)).split(Pattern.quote(text), -1).length;
        } catch (IOException e) {
            return 0;
        }
    }

    private static void report(String format, Object value) {
        System.out.printf("under TLS: " + format + "%n", value);
    }
}
