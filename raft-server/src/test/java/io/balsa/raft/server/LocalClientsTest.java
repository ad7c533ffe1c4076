package io.balsa.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.fixtures.Threads;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.server.Bank.Add;
import io.balsa.raft.server.Bank.Balance;
import io.balsa.raft.testkit.junit.RaftCluster;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Blocking calls, the retrying client and the leader's job, in a server's own process. */
@Timeout(120)
class LocalClientsTest {

    @RegisterExtension
    final RaftCluster<Bank> cluster = RaftCluster.of(3, Bank::new)
            .config(config -> config.forwardProposals(true).electionTimeout(Timeouts.ABOVE_PAUSES));

    private RaftNode leader() {
        return cluster.node(cluster.leader());
    }

    @Test
    void everyFailureHasAnOutcomeOrIsTheApplicationsOwn() {
        var bank = Bank.PROTOCOL.retryingClient(leader());

        assertThatThrownBy(() -> bank.call(new Add("ada", -1)))
                .isInstanceOfSatisfying(
                        CommandFailedException.class, e -> assertThat(e.code()).isEqualTo(Bank.OVERDRAWN));
        assertThatThrownBy(() -> bank.ask(new Balance("")))
                .isInstanceOf(ProposalRefusedException.class)
                .hasRootCauseMessage("no tenant");
        assertThatThrownBy(() -> bank.ask(new Balance(""), _ -> true)).isInstanceOf(ProposalRefusedException.class);

        cluster.kill(cluster.leader());
        assertThatThrownBy(() -> bank.call(new Add("ada", 1))).isInstanceOf(NodeStoppedException.class);
        assertThatThrownBy(() -> bank.ask(new Balance("ada"))).isInstanceOf(NodeStoppedException.class);
    }

    @Test
    void queryIsNoCommand() throws InterruptedException {
        var bank = Bank.PROTOCOL.client(leader());

        assertThatThrownBy(() -> bank.call(new Balance("ada"))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> bank.ask(new Add("ada", 1))).isInstanceOf(IllegalArgumentException.class);
        assertThat(bank.ask(new Balance("ada"))).isZero();
    }

    @Test
    void interruptedCallerSendsNothing() throws InterruptedException {
        var bank = Bank.PROTOCOL.client(leader());

        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> bank.call(new Add("ada", 1))).isInstanceOf(InterruptedException.class);
        assertThat(bank.call(new Add("ada", 2))).isEqualTo(2);
    }

    @Test
    void retryingClientAppliesEachCommandOnceThroughAFailover() throws InterruptedException {
        long first = cluster.leader();
        var bank = Bank.PROTOCOL.retryingClient(cluster.node(cluster.followers().getFirst()));
        bank.call(new Add("ada", 1));

        var results = IntStream.range(0, 1500)
                .mapToObj(_ -> bank.propose(new Add("ada", 1)))
                .toList();
        cluster.kill(first);

        assertThat(bank.ask(new Balance("bob"))).isZero();
        assertThat(results.stream().map(result -> result.join())).doesNotHaveDuplicates();
        assertThat(bank.ask(new Balance("ada"))).isEqualTo(1501);
    }

    @Test
    void retryingClientReplacesAnEndedSession() throws InterruptedException {
        RaftNode node = leader();
        var bank = Bank.PROTOCOL.retryingClient(node);
        bank.call(new Add("ada", 1));
        long later = RaftSession.open(node.sessions()).join().id();
        for (long back = node.status().lastIndex(); back > 0; back--) { // ids count the entries
            RaftSession.resume(node.sessions(), later - back, 1, SessionRetry.never())
                    .end()
                    .join();
        }

        assertThat(bank.call(new Add("ada", 1))).isEqualTo(2);
    }

    @Test
    void failingJobShowsInHealthUntilItSucceeds() {
        RaftNode node = leader();
        AtomicBoolean isBroken = new AtomicBoolean(true);
        Bank.PROTOCOL.whileLeading(node, (bank, _) -> {
            if (isBroken.get()) {
                throw new IOException("the partner is down");
            }
            bank.ask(new Balance("ada"), balance -> balance == 0);
            bank.call(new Add("ada", 1));
        });
        await().until(() -> node.health().has(RaftHealth.Kind.TASK_FAILING));
        assertThat(node.health().toString()).contains("the partner is down");

        isBroken.set(false);

        await().until(() -> !node.health().has(RaftHealth.Kind.TASK_FAILING));
    }

    @Test
    void jobThatKeepsItsInterruptCountsAsFailed() {
        RaftNode node = leader();

        Bank.PROTOCOL.whileLeading(node, (_, _) -> Thread.currentThread().interrupt());

        await().until(() -> node.health().has(RaftHealth.Kind.TASK_FAILING));
    }

    @Test
    void laterTermsJobWaitsForOneThatIgnoresItsInterrupt() {
        long id = cluster.leader();
        RaftNode node = cluster.node(id);
        List<Long> terms = new CopyOnWriteArrayList<>();
        CountDownLatch release = new CountDownLatch(1);
        CountDownLatch interrupted = new CountDownLatch(1);
        var registration = Bank.PROTOCOL.whileLeading(node, (_, term) -> {
            terms.add(term);
            if (terms.size() == 1) {
                Threads.hangUntil(release);
                return;
            }
            try {
                new CountDownLatch(1).await();
            } finally {
                interrupted.countDown();
            }
        });
        await().until(() -> terms.size() == 1);

        cluster.node(node.transferLeadership().join().value()).awaitLeader().join();
        await().ignoreExceptions()
                .until(() -> leader().transferLeadership(id).join().value() == id);
        node.barrier().join();
        assertThat(terms).hasSize(1);
        release.countDown();

        await().until(() -> terms.size() == 2);
        assertThat(terms.get(1)).isEqualTo(node.status().term());
        registration.close();
        await().until(() -> interrupted.getCount() == 0);
    }
}
