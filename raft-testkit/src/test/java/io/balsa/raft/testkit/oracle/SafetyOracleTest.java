package io.balsa.raft.testkit.oracle;

import static io.balsa.raft.testkit.oracle.ScriptedCluster.N1;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N2;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N3;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N4;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N5;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.assertViolates;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.entries;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.entry;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.noOp;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.storage.EntryRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("SafetyOracleTest: The oracle's safety checks")
class SafetyOracleTest {

    private static final byte[] RESULT = {1, 2, 3};

    private final ScriptedCluster cluster = ScriptedCluster.ofVoters(3);

    /** Server 1 leads term 1. Entries 1 and 2 are committed, and durable on servers 1 and 2. */
    private void commitTwoEntries() {
        cluster.elect(N1, 1, N1, N2);
        cluster.step(N1).appends(entry(2, 1, "x")).runAndSync();
        cluster.step(N2).appends(noOp(1, 1), entry(2, 1, "x")).runAndSync();
        cluster.step(N1).commits(2).runWithoutSync();
    }

    @Test
    @DisplayName("accept an election, a commit, a crash and the next leader")
    void allowsACorrectRun() {
        commitTwoEntries();
        cluster.oracle.onApplied(N1, entry(2, 1, "x"), 2, RESULT);
        cluster.step(N2).commits(2).runWithoutSync();
        cluster.oracle.onApplied(N2, entry(2, 1, "x"), 2, RESULT);
        cluster.restarts(N1, state(1, N1), noOp(1, 1), entry(2, 1, "x"));
        cluster.elect(N2, 2, N2, N3);
        cluster.replicate(noOp(3, 2), N1);
        cluster.step(N2).commits(3).runWithoutSync();
        cluster.oracle.fullCheck();

        assertThat(cluster.oracle.committed()).isEqualTo(3);
        assertThat(cluster.oracle.leaders()).isEqualTo(2);
    }

    @Test
    @DisplayName("reject two leaders of one term (S1)")
    void twoLeaders() {
        cluster.elect(N1, 1, N1, N2);
        cluster.collectsVotes(N3, 1, N3);

        assertViolates("S1", () -> cluster.step(N3).leads().appends(noOp(1, 1)).runWithoutSync());
    }

    @Test
    @DisplayName("reject a leader without the votes of a majority (S1)")
    void leaderWithoutVotes() {
        assertViolates("S1", () -> cluster.elect(N1, 1, N1));
    }

    @Test
    @DisplayName("reject a leader's message from a server that did not win that term (S1)")
    void sendsAsUnelectedLeader() {
        cluster.elect(N1, 1, N1, N2);

        assertViolates("S1", () -> cluster.oracle.onSent(new Heartbeat(2, N1, N2, 0, 1)));
    }

    @Test
    @DisplayName("reject a leader that overwrites its own entries (S2)")
    void leaderReplaces() {
        cluster.elect(N1, 1, N1, N2);
        cluster.step(N1).appends(entry(2, 1, "x")).runAndSync();

        assertViolates("S2", () -> cluster.step(N1).appends(entry(2, 1, "y")).runWithoutSync());
    }

    @Test
    @DisplayName("reject two entries with the same index and term that differ (S3)")
    void entriesDiffer() {
        cluster.elect(N1, 1, N1, N2);
        cluster.step(N1).appends(entry(2, 1, "x")).runAndSync();

        assertViolates(
                "S3",
                () -> cluster.step(N2).appends(noOp(1, 1), entry(2, 1, "y")).runWithoutSync());
    }

    @Test
    @DisplayName("reject equal entries after different prefixes, even if all three logs differ at one index (S3)")
    void prefixesDiffer() {
        cluster.elect(N1, 1, N1, N2);
        cluster.step(N2).term(3).appends(noOp(1, 2)).runWithoutSync();
        cluster.step(N3).term(3).appends(entry(1, 3, "z")).runWithoutSync();
        cluster.step(N3).term(4).appends(entry(2, 4, "same")).runWithoutSync();

        assertViolates(
                "S3",
                () -> cluster.step(N2).term(4).appends(entry(2, 4, "same")).runWithoutSync());
    }

    @Test
    @DisplayName("reject a leader that lacks a committed entry (S4)")
    void leaderLacksCommitted() {
        commitTwoEntries();

        assertViolates("S4", () -> cluster.elect(N3, 2, N2, N3));
    }

    @Test
    @DisplayName("reject an old leader's commit of an entry that a later leader lacks (S4)")
    void commitsAnEntryThatALaterLeaderLacks() {
        ScriptedCluster five = ScriptedCluster.ofVoters(5);
        five.elect(N1, 1, N1, N2, N3);
        five.step(N1).appends(entry(2, 1, "x")).runAndSync();
        five.replicate(noOp(1, 1), N2, N3, N4);
        five.elect(N3, 2, N3, N4, N5);
        five.step(N2).appends(entry(2, 1, "x")).runAndSync();
        five.step(N4).appends(entry(2, 1, "x")).runAndSync();

        assertViolates("S4", () -> five.step(N1).commits(2).runWithoutSync());
    }

    @Test
    @DisplayName("accept a candidate that wins an old term after a later leader has committed")
    void allowsALateWinner() {
        ScriptedCluster five = ScriptedCluster.ofVoters(5);
        five.collectsVotes(N5, 1, N5, N4, N3);
        five.elect(N1, 2, N1, N2, N3);
        five.replicate(noOp(1, 2), N2, N3);
        five.step(N1).commits(1).runWithoutSync();
        five.step(N5).leads().appends(noOp(1, 1)).runAndSync();
        five.oracle.fullCheck();

        assertThat(five.oracle.leaders()).isEqualTo(2);
    }

    @Test
    @DisplayName("reject applying an entry other than the committed one (S5)")
    void appliesAnother() {
        commitTwoEntries();

        assertViolates("S5", () -> cluster.oracle.onApplied(N1, entry(2, 1, "y"), 2, RESULT));
    }

    @Test
    @DisplayName("reject applying an entry that the server does not know to be committed (S5)")
    void appliesEarly() {
        commitTwoEntries();

        assertViolates("S5", () -> cluster.oracle.onApplied(N2, entry(2, 1, "x"), 2, RESULT));
    }

    @Test
    @DisplayName("reject applying an entry twice, or skipping one (S5)")
    void appliesOutOfOrder() {
        commitTwoEntries();
        cluster.step(N1).appends(entries(3, 4, 1)).runAndSync();
        cluster.replicate(entries(3, 4, 1), N2);
        cluster.step(N1).commits(4).runWithoutSync();
        cluster.oracle.onApplied(N1, entry(2, 1, "x"), 2, RESULT);

        assertViolates("S5", () -> cluster.oracle.onApplied(N1, entry(2, 1, "x"), 2, RESULT));
        assertViolates("S5", () -> cluster.oracle.onApplied(N1, entries(3, 4, 1), 4, RESULT));
    }

    @Test
    @DisplayName("reject different results for the same command (S5)")
    void resultsDiffer() {
        commitTwoEntries();
        cluster.oracle.onApplied(N1, entry(2, 1, "x"), 2, RESULT);
        cluster.step(N2).commits(2).runWithoutSync();

        assertViolates("S5", () -> cluster.oracle.onApplied(N2, entry(2, 1, "x"), 2, new byte[] {9}));
    }

    @Test
    @DisplayName("reject a server that considers a different entry committed (S6)")
    void commitsAnother() {
        commitTwoEntries();
        cluster.step(N3).term(1).appends(noOp(1, 1)).runWithoutSync();
        cluster.step(N3).term(2).appends(entry(2, 2, "y")).runWithoutSync();

        assertViolates("S6", () -> cluster.step(N3).commits(2).runWithoutSync());
    }

    @Test
    @DisplayName("reject a commit of an entry that is not durable on a majority (S7)")
    void commitsEarly() {
        cluster.elect(N1, 1, N1, N2);
        cluster.step(N2).appends(noOp(1, 1)).runWithoutSync();

        assertViolates("S7", () -> cluster.step(N1).commits(1).runWithoutSync());
    }

    @Test
    @DisplayName("reject a committed entry that a disk later drops, in the full check (S7)")
    void dropsCommitted() {
        commitTwoEntries();
        cluster.step(N2).appends(noOp(1, 1)).runAndSync();

        assertViolates("S7", cluster.oracle::fullCheck);
    }

    @Test
    @DisplayName("reject a leader that commits an entry of an earlier term because a majority has it (S8)")
    void commitsAnEarlierTerm() {
        cluster.elect(N1, 1, N1, N2);
        cluster.elect(N1, 2, N1, N2);
        cluster.replicate(noOp(1, 1), N2);

        assertViolates("S8", () -> cluster.step(N1).commits(1).runWithoutSync());
    }

    @Test
    @DisplayName("reject a follower that learns of a commit before any leader (S8)")
    void followerCommits() {
        cluster.elect(N1, 1, N1, N2);
        cluster.replicate(noOp(1, 1), N2);

        assertViolates("S8", () -> cluster.step(N2).commits(1).runWithoutSync());
    }

    @Test
    @DisplayName("reject a log that differs from the server's committed prefix, in the full check (S9)")
    void losesItsPrefix() {
        CommittedLog committedLog = new CommittedLog(cluster.initialMembership);
        LogMirror correctLog = new LogMirror(committedLog, new LoggedMemberships.Entry(0, cluster.initialMembership));
        correctLog.append(entry(1, 1, "x"), EntryHashes.of(entry(1, 1, "x")));
        committedLog.extend(correctLog, 1, 1);
        ServerView view = new ServerView(N1, Optional.empty(), committedLog, cluster.initialMembership);
        view.log.append(entry(1, 1, "y"), EntryHashes.of(entry(1, 1, "y")));
        view.hasStarted = true;
        view.commitIndex = 1;
        List<ServerView> servers = new ArrayList<>(List.of(view));

        assertViolates("S9", () -> new FullCheck(servers, committedLog).check());
    }

    @Test
    @DisplayName("reject a durable log that ends in a later term but lacks a committed entry (S10)")
    void upToDateButIncomplete() {
        commitTwoEntries();

        assertViolates("S10", () -> cluster.step(N3).term(2).appends(noOp(1, 2)).runAndSync());
    }

    @Test
    @DisplayName("accept overwriting an entry on a majority, as in figure 8 (a) to (d) of the Raft paper")
    void allowsFigure8() {
        ScriptedCluster five = ScriptedCluster.ofVoters(5);
        EntryRun ofTerm2 = entry(2, 2, "two");
        five.elect(N1, 1, N1, N2, N3);
        five.replicate(noOp(1, 1), N2, N3, N4, N5);
        five.step(N1).commits(1).runWithoutSync();
        five.collectsVotes(N1, 2, N1, N2, N3); // (a)
        five.step(N1).leads().appends(ofTerm2).runAndSync();
        five.replicate(ofTerm2, N2);
        five.elect(N5, 3, N5, N3, N4); // (b)
        five.elect(N1, 4, N1, N2, N3); // (c)
        five.replicate(ofTerm2, N3);
        five.collectsVotes(N5, 5, N5, N2, N3, N4); // (d)
        five.step(N5).leads().appends(noOp(3, 5)).runAndSync();
        for (var follower : List.of(N2, N3, N4)) {
            five.step(follower).appends(noOp(2, 3), noOp(3, 5)).runAndSync();
        }
        five.step(N5).commits(3).runWithoutSync();
        five.oracle.fullCheck();

        assertThat(five.oracle.committed()).isEqualTo(3);
    }

    @Test
    @DisplayName("accept an indirect commit while another server has an entry of a later term at that index")
    void allowsAnIndirectCommitDespiteALaterTermElsewhere() {
        ScriptedCluster five = ScriptedCluster.ofVoters(5);
        EntryRun ofTerm2 = entry(2, 2, "two");
        five.elect(N1, 1, N1, N2, N3);
        five.replicate(noOp(1, 1), N2, N3, N4, N5);
        five.collectsVotes(N1, 2, N1, N2, N3);
        five.step(N1).leads().appends(ofTerm2).runAndSync();
        five.elect(N5, 3, N5, N3, N4); // server 5 has an entry of term 3 at index 2
        five.collectsVotes(N1, 4, N1, N2, N3);
        five.step(N1).leads().appends(noOp(3, 4)).runAndSync();
        five.replicate(ofTerm2, N2, N3, N4);
        five.replicate(noOp(3, 4), N2, N3);
        five.step(N1).commits(3).runWithoutSync();
        // Server 4 knows that entry 2 is committed. Server 5 lacks that entry, although its log is more up-to-date.
        five.step(N4).commits(2).runWithoutSync();
        five.oracle.fullCheck();

        assertThat(five.oracle.committed()).isEqualTo(3);
    }
}
