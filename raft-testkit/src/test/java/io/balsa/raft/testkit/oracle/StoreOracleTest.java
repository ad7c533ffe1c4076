package io.balsa.raft.testkit.oracle;

import static io.balsa.raft.testkit.oracle.ScriptedCluster.N1;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N2;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N3;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.assertViolates;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.entry;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.membershipEntry;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.noOp;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.withStore;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.RequestVoteReply;
import io.balsa.raft.storage.EntryRun;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("StoreOracleTest: The oracle's checks of servers that restart with a wiped disk and a new store id")
class StoreOracleTest {

    private static final long STORE_ID = 33;
    private static final long STORE_ID_AFTER_WIPE = 34;

    private final ScriptedCluster cluster = ScriptedCluster.ofVoters(3);
    private final EntryRun entryWithStoreId = membershipEntry(2, 1, withStore(cluster.initialMembership, N3, STORE_ID));

    /** Server 1 leads term 1. A membership with server 3's store id is committed on servers 1 and 3. */
    @BeforeEach
    void commit() {
        cluster.restartsWiped(N3, STORE_ID);
        cluster.elect(N1, 1, N1, N3);
        cluster.replicate(noOp(1, 1), N3);
        cluster.step(N1).commits(1).runWithoutSync();
        cluster.step(N1).appends(entryWithStoreId).runAndSync();
        cluster.replicate(entryWithStoreId, N3);
        cluster.step(N1).commits(2).runWithoutSync();
    }

    @Test
    @DisplayName("accept a server that forgets its votes and acknowledgements, and catches up again")
    void allowsForgetting() {
        cluster.oracle.onSent(new AppendEntriesAccepted(1, N3, N1, 2, STORE_ID));
        cluster.restartsWiped(N3, STORE_ID_AFTER_WIPE);
        // The check passes: server 1 has the committed entries on disk, and no leader depends on server 3's vote.
        cluster.oracle.fullCheck();
        cluster.step(N3)
                .votes(1, N2)
                .role(RaftRole.FOLLOWER)
                .appends(noOp(1, 1), entryWithStoreId)
                .runAndSync();
        cluster.oracle.onSent(new RequestVoteReply(1, N3, N2, /* granted= */ true, STORE_ID_AFTER_WIPE, 0));
        cluster.oracle.onSent(new HeartbeatReply(
                /* term= */ 1, N3, N1, /* round= */ 1, STORE_ID_AFTER_WIPE, /* leasePromiseNanos= */ 0));
        cluster.oracle.fullCheck();
    }

    @Test
    @DisplayName("accept counting a vote that was cast before the wipe")
    void allowsAnEarlierVote() {
        cluster.collectsVotes(N1, 2, N1, N3);
        cluster.restartsWiped(N3, STORE_ID_AFTER_WIPE);
        cluster.step(N1).leads().appends(noOp(3, 2)).runWithoutSync();

        assertThat(cluster.oracle.leaders()).isEqualTo(2);
    }

    @Test
    @DisplayName("reject an election won with the vote of a wiped voter (S1)")
    void electedByWipedVoter() {
        cluster.restartsWiped(N3, STORE_ID_AFTER_WIPE);
        cluster.replicate(noOp(1, 1), N2);
        cluster.step(N2).appends(entryWithStoreId).runAndSync();
        cluster.collectsVotes(N2, 2, N2, N3);

        assertViolates("S1", () -> cluster.step(N2).leads().appends(noOp(3, 2)).runWithoutSync());
    }

    @Test
    @DisplayName("reject a wiped server that leads the same term again (S1)")
    void leadsAgain() {
        cluster.restartsWiped(N1, 11);
        cluster.collectsVotes(N1, 1, N1, N2);

        assertViolates("S1", () -> cluster.step(N1).leads().appends(noOp(1, 1)).runWithoutSync());
    }

    @Test
    @DisplayName("reject a commit that counts a wiped voter (S7)")
    void committedByWipedVoter() {
        cluster.step(N1).appends(entry(3, 1, "x")).runAndSync();
        cluster.restartsWiped(N3, STORE_ID_AFTER_WIPE);
        cluster.step(N3)
                .votes(1, N1)
                .role(RaftRole.FOLLOWER)
                .appends(noOp(1, 1), entryWithStoreId, entry(3, 1, "x"))
                .runAndSync();

        assertViolates("S7", () -> cluster.step(N1).commits(3).runWithoutSync());
    }

    @Test
    @DisplayName("accept a commit that counts an acknowledgement from before the wipe")
    void allowsAnEarlierAcknowledgement() {
        cluster.step(N1).appends(entry(3, 1, "x")).runAndSync();
        cluster.replicate(entry(3, 1, "x"), N3);
        cluster.oracle.onSent(new AppendEntriesAccepted(1, N3, N1, 3, STORE_ID));
        cluster.restartsWiped(N3, STORE_ID_AFTER_WIPE);
        cluster.step(N1).commits(3).runWithoutSync();
        cluster.oracle.fullCheck();

        assertThat(cluster.oracle.committed()).isEqualTo(3);
    }

    @Test
    @DisplayName("reject replies that name a store which the server does not have (D3)")
    void wrongStore() {
        assertViolates(
                "D3",
                () -> cluster.oracle.onSent(
                        new RequestVoteReply(1, N3, N1, /* granted= */ true, STORE_ID_AFTER_WIPE, 0)));
        assertViolates(
                "D3",
                () -> cluster.oracle.onSent(
                        new AppendEntriesAccepted(/* term= */ 1, N3, N1, /* matchIndex= */ 2, /* storeId= */ 0)));
        assertViolates(
                "D3",
                () -> cluster.oracle.onSent(new HeartbeatReply(
                        /* term= */ 1, N3, N1, /* round= */ 1, STORE_ID_AFTER_WIPE, /* leasePromiseNanos= */ 0)));
    }

    @Test
    @DisplayName("reject a new store with entries in it (D7)")
    void notEmpty() {
        assertViolates("D7", () -> cluster.restartsWiped(N3, STORE_ID_AFTER_WIPE, noOp(1, 1)));
    }

    @Test
    @DisplayName("reject a second vote in a term, from the same store (D2)")
    void votesTwice() {
        cluster.restartsWiped(N3, STORE_ID_AFTER_WIPE);
        cluster.step(N3).votes(1, N2).role(RaftRole.FOLLOWER).runAndSync();

        assertViolates("D2", () -> cluster.step(N3).votes(1, N1).runWithoutSync());
    }
}
