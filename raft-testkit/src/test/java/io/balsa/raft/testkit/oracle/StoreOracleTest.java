package io.balsa.raft.testkit.oracle;

import static io.balsa.raft.testkit.oracle.Stage.N1;
import static io.balsa.raft.testkit.oracle.Stage.N2;
import static io.balsa.raft.testkit.oracle.Stage.N3;
import static io.balsa.raft.testkit.oracle.Stage.assertViolates;
import static io.balsa.raft.testkit.oracle.Stage.change;
import static io.balsa.raft.testkit.oracle.Stage.entry;
import static io.balsa.raft.testkit.oracle.Stage.noOp;
import static io.balsa.raft.testkit.oracle.Stage.withStore;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.message.AppendEntriesAccepted;
import io.balsa.raft.message.HeartbeatReply;
import io.balsa.raft.message.RequestVoteReply;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("The oracle's checks of wiped servers")
class StoreOracleTest {

    private static final long STORE = 33;
    private static final long NEXT_STORE = 34;

    private final Stage stage = Stage.of(3, 0);

    /** Server 1 leads term 1. A membership with server 3's store id is committed on servers 1 and 3. */
    @BeforeEach
    void commit() {
        stage.wiped(N3, STORE);
        stage.elect(N1, 1, N1, N3);
        stage.replicate(noOp(1, 1), N3);
        stage.step(N1).commits(1).unsynced();
        stage.step(N1)
                .appends(change(2, 1, withStore(stage.initialMembership, N3, STORE)))
                .synced();
        stage.replicate(change(2, 1, withStore(stage.initialMembership, N3, STORE)), N3);
        stage.step(N1).commits(2).unsynced();
    }

    @Test
    @DisplayName("accept a server that forgets its votes and acknowledgements, and catches up again")
    void allowsForgetting() {
        stage.oracle.onSent(new AppendEntriesAccepted(1, N3, N1, 2, STORE));
        stage.wiped(N3, NEXT_STORE);
        stage.oracle
                .fullCheck(); // server 1 has the committed entries on disk, and no leader depends on server 3's vote
        stage.step(N3)
                .votes(1, N2)
                .role(RaftRole.FOLLOWER)
                .appends(noOp(1, 1), change(2, 1, withStore(stage.initialMembership, N3, STORE)))
                .synced();
        stage.oracle.onSent(new RequestVoteReply(1, N3, N2, true, NEXT_STORE, 0));
        stage.oracle.onSent(new HeartbeatReply(1, N3, N1, 1, NEXT_STORE, 0));
        stage.oracle.fullCheck();
    }

    @Test
    @DisplayName("accept counting a vote that was cast before the wipe")
    void allowsAnEarlierVote() {
        stage.collectsVotes(N1, 2, N1, N3);
        stage.wiped(N3, NEXT_STORE);
        stage.step(N1).leads().appends(noOp(3, 2)).unsynced();

        assertThat(stage.oracle.leaders()).isEqualTo(2);
    }

    @Test
    @DisplayName("reject an election won with the vote of a wiped voter (S1)")
    void electedByWipedVoter() {
        stage.wiped(N3, NEXT_STORE);
        stage.replicate(noOp(1, 1), N2);
        stage.step(N2)
                .appends(change(2, 1, withStore(stage.initialMembership, N3, STORE)))
                .synced();
        stage.collectsVotes(N2, 2, N2, N3);

        assertViolates("S1", () -> stage.step(N2).leads().appends(noOp(3, 2)).unsynced());
    }

    @Test
    @DisplayName("reject a wiped server that leads the same term again (S1)")
    void leadsAgain() {
        stage.wiped(N1, 11);
        stage.collectsVotes(N1, 1, N1, N2);

        assertViolates("S1", () -> stage.step(N1).leads().appends(noOp(1, 1)).unsynced());
    }

    @Test
    @DisplayName("reject a commit that counts a wiped voter (S7)")
    void committedByWipedVoter() {
        stage.step(N1).appends(entry(3, 1, "x")).synced();
        stage.wiped(N3, NEXT_STORE);
        stage.step(N3)
                .votes(1, N1)
                .role(RaftRole.FOLLOWER)
                .appends(noOp(1, 1), change(2, 1, withStore(stage.initialMembership, N3, STORE)), entry(3, 1, "x"))
                .synced();

        assertViolates("S7", () -> stage.step(N1).commits(3).unsynced());
    }

    @Test
    @DisplayName("accept a commit that counts an acknowledgement from before the wipe")
    void allowsAnEarlierAcknowledgement() {
        stage.step(N1).appends(entry(3, 1, "x")).synced();
        stage.replicate(entry(3, 1, "x"), N3);
        stage.oracle.onSent(new AppendEntriesAccepted(1, N3, N1, 3, STORE));
        stage.wiped(N3, NEXT_STORE);
        stage.step(N1).commits(3).unsynced();
        stage.oracle.fullCheck();

        assertThat(stage.oracle.committed()).isEqualTo(3);
    }

    @Test
    @DisplayName("reject replies that name a store which the server does not have (D3)")
    void wrongStore() {
        assertViolates("D3", () -> stage.oracle.onSent(new RequestVoteReply(1, N3, N1, true, NEXT_STORE, 0)));
        assertViolates("D3", () -> stage.oracle.onSent(new AppendEntriesAccepted(1, N3, N1, 2, 0)));
        assertViolates("D3", () -> stage.oracle.onSent(new HeartbeatReply(1, N3, N1, 1, NEXT_STORE, 0)));
    }

    @Test
    @DisplayName("reject a new store with entries in it (D7)")
    void notEmpty() {
        assertViolates("D7", () -> stage.wiped(N3, NEXT_STORE, noOp(1, 1)));
    }

    @Test
    @DisplayName("reject a second vote in a term, from the same store (D2)")
    void votesTwice() {
        stage.wiped(N3, NEXT_STORE);
        stage.step(N3).votes(1, N2).role(RaftRole.FOLLOWER).synced();

        assertViolates("D2", () -> stage.step(N3).votes(1, N1).unsynced());
    }
}
