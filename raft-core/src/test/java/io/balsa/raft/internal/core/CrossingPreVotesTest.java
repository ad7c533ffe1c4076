package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.StoredState;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Hosted servers whose pre-votes cross must not split the vote. */
final class CrossingPreVotesTest {

    private static final long TIMEOUT = 1000;
    private static final CoreOptions HOSTED = new CoreOptions(
            /* leaseNanos= */ 0,
            /* maxSyncNanos= */ TIMEOUT,
            /* silenceNanos= */ TIMEOUT,
            /* catchUpNanos= */ TIMEOUT,
            /* trailingEntries= */ 0,
            /* chunkBytes= */ 1024,
            /* snapshotBytesPerSecond= */ 0,
            /* hosted= */ true,
            /* snapshotWindowBytes= */ 0,
            /* oversizedBytes= */ Integer.MAX_VALUE);
    private static final CoreSettings SETTINGS = new CoreSettings(
            /* electionTimeoutNanos= */ TIMEOUT,
            /* heartbeatIntervalNanos= */ TIMEOUT / 10,
            /* preVote= */ true,
            /* checkQuorum= */ true,
            /* maxBatchBytes= */ 1024,
            new SendWindow(/* maxMessages= */ 1, /* maxEntries= */ 1, /* maxBytes= */ 1024),
            /* maxUncommittedBytes= */ 1024,
            /* recentBytes= */ 1024,
            HOSTED);

    @ParameterizedTest
    @CsvSource({"5, 2", "6, 1"})
    void twoSurvivorsThatTimeOutTogetherElectALeaderInOneTerm(int firstPriority, int winner) {
        List<Member> members = List.of(
                Member.of(1, "a").withPriority(firstPriority), Member.of(2, "b").withPriority(5), Member.of(3, "c"));
        List<RaftCore> survivors = List.of(
                serverAfterElectionTimeout(members.get(0), members, Bootstrapping.PLAIN),
                serverAfterElectionTimeout(members.get(1), members, Bootstrapping.PLAIN));

        while (survivors.stream().anyMatch(RaftCore::hasReady)) {
            exchange(survivors);
        }

        assertThat(survivors).allSatisfy(core -> {
            assertThat(core.leader()).contains(members.get(winner - 1).id());
            assertThat(core.currentTerm()).isOne();
        });
    }

    @Test
    void aFirstElectionKeepsAGrantBeyondItsTimerAndItsTurn() {
        RaftCore core = emptyPreCandidate();
        grantPreVote(core, Setup.ONE);
        core.step(new Input.ElectionsAllowed(false));
        core.step(new Input.TimePassed(8 * TIMEOUT));

        grantPreVote(core, Setup.TWO);

        assertThat(core.role()).isEqualTo(RaftRole.CANDIDATE);
    }

    @Test
    void aFirstElectionRefusesALowerRivalUntilAVoterProvesMissing() {
        RaftCore core = emptyPreCandidate();
        assertThat(grantsPreVote(core)).isFalse();

        core.step(new Input.TimePassed(5 * TIMEOUT + HOSTED.voteWaitNanos()));

        assertThat(core.role()).isEqualTo(RaftRole.PRE_CANDIDATE);
        assertThat(grantsPreVote(core)).isTrue();
    }

    @Test
    void aFirstCandidateRefusesPreVotesWhileItCanStillWin() {
        RaftCore core = emptyPreCandidate();

        grantPreVote(core, Setup.ONE);
        grantPreVote(core, Setup.TWO);

        assertThat(core.role()).isEqualTo(RaftRole.CANDIDATE);
        assertThat(grantsPreVote(core)).isFalse();
    }

    /** The highest-ranking of three voters, which needs them all. */
    private static RaftCore emptyPreCandidate() {
        List<Member> members = List.of(Member.of(1, "a"), Member.of(2, "b"), Member.of(3, "c"));
        Bootstrapping marked =
                new Bootstrapping(/* marked= */ true, /* automatic= */ true, Bootstrapping.PLAIN.firstEntry());
        return serverAfterElectionTimeout(members.getLast(), members, marked);
    }

    private static void grantPreVote(RaftCore core, NodeId voter) {
        core.step(new Input.Received(new PreVoteReply(0, voter, core.self(), 0, /* granted= */ true)));
    }

    private static boolean grantsPreVote(RaftCore core) {
        core.step(new Input.Received(new PreVote(core.currentTerm(), Setup.ONE, core.self(), LogPosition.ZERO)));
        Ready ready = core.takeReady();
        core.step(new Input.Persisted(ready.number()));
        return Stream.concat(ready.messages().stream(), ready.messagesAfterSync().stream())
                .flatMap(message -> message instanceof PreVoteReply reply ? Stream.of(reply) : Stream.empty())
                .findFirst()
                .orElseThrow()
                .granted();
    }

    private static RaftCore serverAfterElectionTimeout(Member self, List<Member> members, Bootstrapping bootstrapping) {
        StoredState stored =
                new MemoryStorage().open(new NodeIdentity("test", self.id(), 1), Membership.ofVoters(members));
        RaftCore core = new RaftCore(self.id(), SETTINGS, stored, new SplittableRandom(1), 0, bootstrapping);
        core.step(new Input.ElectionsAllowed(true));
        core.step(new Input.TimePassed(5 * TIMEOUT));
        return core;
    }

    private static void exchange(List<RaftCore> cores) {
        List<Message> sent = new ArrayList<>();
        for (RaftCore core : cores) {
            Ready ready = core.takeReady();
            sent.addAll(ready.messages());
            sent.addAll(ready.messagesAfterSync());
            core.step(new Input.Persisted(ready.number()));
        }
        cores.forEach(core -> sent.forEach(message -> core.step(new Input.Received(message))));
    }
}
