package io.balsa.raft.drills.witness;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.drills.witness.JournalNode.Role;
import io.balsa.raft.drills.witness.JournalNode.State;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.remote.RaftClient;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an operator does with a witness, and the mistakes that the group must refuse. */
@Tag("soak")
@Tag("alone")
@DisplayName("WitnessOperationsIT: A witness")
class WitnessOperationsIT extends WitnessedGroup {

    @Test
    @DisplayName("shortens its log, follows an activation, and serves no request itself")
    void steady() throws Exception {
        state = State.TIMED;
        boot();
        Path backup = directory.resolve("witness.backup");

        writeUntilDropped(WITNESS, 3_000);
        change("activate 2");

        awaitVoters(1, 2, WITNESS);
        for (String request : List.of("propose", "read LOCAL", "read LEASE", "read LINEARIZABLE")) {
            assertThat(node(WITNESS).ask(request).outcome()).as(request).isEqualTo("NotLeaderException");
        }
        assertThat(node(WITNESS).ask("export").outcome()).isEqualTo("NO_SNAPSHOTS");
        assertThat(node(WITNESS).ask("backup " + backup).outcome()).isEqualTo("NO_SNAPSHOTS");
        assertThat(backup).doesNotExist();
        assertThat(askLeader("transfer " + WITNESS).outcome()).isEqualTo("NO_SUCCESSOR");
        assertThat(askLeader("read LEASE").isOk()).isTrue();
        assertNothingLost(1, 2);
        for (int id : new int[] {1, 2, WITNESS}) {
            awaitReport(id, "is healthy", report -> report.problems().isEmpty());
        }
    }

    @Test
    @DisplayName("leads a client that knows no other node to the full replicas")
    void seedsAClient() throws Exception {
        boot();
        assertNothingLost(1, 2);

        try (RaftClient client = RaftClient.of(JournalNode.CLUSTER, clientAddress(WITNESS))) {
            byte[] count = client.group(0).read(ReadPolicy.LOCAL, new byte[1]).join();
            byte[] position =
                    client.group(0).propose(new byte[Integer.BYTES]).join().result();

            assertThat(ByteBuffer.wrap(count).getInt()).isEqualTo(writes.acknowledged());
            assertThat(ByteBuffer.wrap(position).getInt()).isEqualTo(writes.acknowledged());
        }
    }

    @Test
    @DisplayName("becomes a full voter and a witness again, but only with an empty directory")
    void conversions() throws Exception {
        boot();
        writeUntilDropped(WITNESS, 1_000);
        writes.startLoad();

        kill(WITNESS);
        assertThat(refusalToStartAs(Role.FULL, WITNESS)).contains("has the store of a witness");
        convert(WITNESS, Role.FULL);
        assertNothingLost(1, 2, WITNESS);

        writes.startLoad();
        kill(WITNESS);
        assertThat(refusalToStartAs(Role.WITNESS, WITNESS)).contains("has the store of a full replica");
        convert(WITNESS, Role.WITNESS);
        failOverThrough(WITNESS);
    }

    /** First shows that the refused start has left the directory usable. */
    private void convert(int id, Role role) throws Exception {
        start(id);
        awaitVoters(1, 2, WITNESS);
        killAndWipe(id);
        startAs(role, id);
        awaitVoters(1, 2, WITNESS);
    }

    @Test
    @DisplayName("is replaced under load by a full voter, which a new witness then replaces")
    void replacements() throws Exception {
        boot();
        writeUntilDropped(WITNESS, 1_000);
        writes.startLoad();

        startAs(Role.FULL, 4);
        change("replace " + WITNESS + " 4 " + address(4));
        awaitVoters(1, 2, 4);
        kill(WITNESS);
        assertNothingLost(1, 2, 4);

        writes.startLoad();
        askLeader("transfer 1"); // so that the leader replaces itself; node 1 may lead already
        startAs(Role.WITNESS, 5);
        change("replace 1 5 " + address(5));
        awaitVoters(2, 4, 5);
        kill(1);
        failOverThrough(5);
    }

    @Test
    @DisplayName("gets no vote if the group has one already, and says why")
    void secondWitness() throws Exception {
        boot();
        writeUntilDropped(WITNESS, 1_000);
        int leader = leader();
        int emptied = other(leader);
        writes.startLoad();

        killAndWipe(emptied);
        startAs(Role.WITNESS, emptied);

        awaitReport(emptied, "reports the other witness", report -> report.has(Kind.WITNESS));
        awaitVoters(leader, WITNESS);
        assertThat(askLeader("promote " + emptied).outcome()).isEqualTo("TOO_MANY_MEMBERS");
        assertThroughout(() -> {
            assertThat(report(leader).voters()).containsExactly(leader, WITNESS);
            assertThat(report(emptied).ready()).isFalse();
        });
        assertThat(report(emptied).problems())
                .anyMatch(problem -> problem.sentence().contains("gets no vote"));
        killAndWipe(emptied);
        startAs(Role.FULL, emptied);
        awaitVoters(1, 2, WITNESS);
        failOverThrough(WITNESS);
    }

    @Test
    @DisplayName("is never left as the only voter, and beside a single full voter only by a demotion")
    void lastFullVoterRemoved() throws Exception {
        boot();
        int last = leader();
        int demoted = other(last);
        writes.startLoad();

        assertThat(askLeader("remove " + demoted).outcome()).isEqualTo("LAST_VOTER");
        assertThat(askLeader("remove " + last).outcome()).isEqualTo("LAST_VOTER");
        change("demote " + demoted);
        assertThat(askLeader("demote " + last).outcome()).isEqualTo("LAST_VOTER");
        assertThat(askLeader("remove " + last).outcome()).isEqualTo("LAST_VOTER");

        awaitVoters(last, WITNESS);
        awaitReport(last, "reports the single copy", report -> report.has(Kind.WITNESS));
        change("promote " + demoted);
        awaitVoters(1, 2, WITNESS);
        assertNothingLost(1, 2);
    }

    @Test
    @DisplayName(
            "drops its log, returns after a wipe and carries a failover beside full replicas of the latest release")
    void earlierRelease() throws Exception {
        String tree = Objects.requireNonNull(System.getProperty("baseline"), "no baseline: run scripts/soak witness");
        fullClassPath = Path.of(tree, "raft-examples/target/kvstore.jar")
                + File.pathSeparator
                + Path.of("target/test-classes").toAbsolutePath();
        boot();

        writeUntilDropped(WITNESS, 1_000);
        killAndWipe(WITNESS);
        start(WITNESS);
        awaitVoters(1, 2, WITNESS);
        assertThat(node(WITNESS).number("first-index")).isGreaterThan(1);
        start(failOverThrough(WITNESS));
        awaitVoters(1, 2, WITNESS);
        assertNothingLost(1, 2);
        kill(WITNESS);
        assertThat(refusalToStartAs(Role.FULL, WITNESS)).contains("has the store of a witness");
    }

    @Test
    @DisplayName("is passed over by balsa's bootstrap, verify and backup, although its address comes first")
    void tools() throws Exception {
        explicitBootstrap = true;
        start(1, 2, WITNESS);
        List.of(1, 2, WITNESS).forEach(this::report);
        Path backup = directory.resolve("journal.backup");

        balsa("bootstrap").succeeded();
        awaitVoters(1, 2, WITNESS);
        writeUntilDropped(WITNESS, 1_000);

        assertThat(balsa("members").succeeded().out()).containsOnlyOnce("witness");
        balsa("verify").succeeded();
        balsa("backup", backup.toString()).succeeded();
        assertThat(backup.toFile().length()).isGreaterThan(128L * writes.acknowledged());
        balsa("doctor", "--wait", "2m").succeeded();
        assertNothingLost(1, 2);
    }

    private Result balsa(String... arguments) throws IOException {
        return Launcher.java("-jar", "../../raft-cli/target/balsa.jar")
                .with(arguments)
                .with("--cluster", String.join(",", clientAddress(WITNESS), clientAddress(1), clientAddress(2)))
                .run(directory);
    }

    @Test
    @DisplayName("stores ten million unbatched commands in 64 MiB of heap, restarts, and feeds the returning replica")
    void backlog() throws Exception {
        long commands = 10_000_000;
        state = State.BACKLOG;
        witnessHeapMebibytes = 64;
        boot();
        int leader = leader();
        int absent = other(leader);
        kill(absent);
        writes.write(100);
        kill(leader, WITNESS);
        Launcher.java("-Xmx64m")
                .mainClass(Backlog.class, dataOf(WITNESS).resolve("raft").toString(), Long.toString(commands))
                .start(directory)
                .result(PATIENCE)
                .succeeded();

        start(WITNESS);
        assertThat(report(WITNESS).lastIndex()).isGreaterThan(commands);
        System.out.printf("MiB of the witness's heap: %d%n", node(WITNESS).number("heap-bytes") >> 20);
        start(absent);
        for (long step = commands / 10; step <= commands; step += commands / 10) {
            long index = step;
            awaitReport(absent, "stores entry " + index, report -> report.lastIndex() >= index);
        }

        assertThat(leader()).isEqualTo(absent);
        awaitReport(absent, "applies the commands", report -> report.appliedIndex() > commands);
        writes.write(100);
        assertThat(askLeader("fingerprints").value(long[].class))
                .containsExactly(commands + writes.acknowledged(), commands);
        awaitReport(WITNESS, "applies the commands", report -> report.appliedIndex() > commands);
    }

    /** The manual quotes what this test prints. The follower does all that an ordinary voter of low priority would. */
    @Test
    @DisplayName("needs much less heap and disk than a follower with a large state")
    void cost() throws Exception {
        state = State.DEFAULTS;
        boot();
        int follower = other(leader());
        long followerDisk = 0;
        long witnessDisk = 0;

        writes.setCommandBytes(4096);
        for (int round = 0; round < 100; round++) {
            writes.write(1_024);
            followerDisk =
                    Math.max(followerDisk, JournalNode.bytesOf(dataOf(follower).toFile()));
            witnessDisk =
                    Math.max(witnessDisk, JournalNode.bytesOf(dataOf(WITNESS).toFile()));
        }

        awaitVoters(1, 2, WITNESS);
        long followerHeap = node(follower).number("heap-bytes");
        long witnessHeap = node(WITNESS).number("heap-bytes");
        System.out.printf(
                "MiB of heap and of disk: the follower %d and %d, the witness %d and %d%n",
                followerHeap >> 20, followerDisk >> 20, witnessHeap >> 20, witnessDisk >> 20);
        assertThat(witnessHeap).isLessThan(followerHeap / 4);
        assertThat(witnessDisk).isLessThan(followerDisk);
        assertNothingLost(1, 2);
    }
}
