package io.balsa.raft.testkit.cluster;

import static io.balsa.raft.testkit.cluster.ScriptedRun.MILLISECOND;
import static io.balsa.raft.testkit.cluster.ScriptedRun.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.MembershipAdmin;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftException;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.remote.client.ClientCore;
import io.balsa.raft.remote.client.ClientSettings;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.testkit.linearizability.History;
import io.balsa.raft.testkit.linearizability.LinearizabilityChecker;
import io.balsa.raft.testkit.linearizability.RegisterModel;
import io.balsa.raft.testkit.linearizability.Verdict;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real clients against real nodes on virtual time. In this package to reach the simulated cluster. */
@Tag("long")
class RemoteSimulationTest {

    private final Set<String> seen = new TreeSet<>();

    @Test
    void commandsApplyOnceAndEveryReportedOutcomeIsTrue() {
        sweep(Integer.getInteger("remote.seeds", 12));
    }

    @Test
    @Tag("soak")
    void theSameHoldsForManySeeds() {
        sweep(Integer.getInteger("remote.soakSeeds", 5000));
    }

    /** Clients must back off. With a fixed delay, their retries would arrive faster than this seed's cluster commits them. */
    @Test
    void retriesDoNotKeepASlowGroupOverloaded() {
        assertThat(new Run(171).withoutWatchers().play()).anyMatch(value -> value.startsWith("patient"));
    }

    @Test
    void aSeedRepeatsExactly() {
        assertThat(new Run(1).play()).isEqualTo(new Run(1).play());
    }

    private void sweep(int seeds) {
        for (int seed = 0; seed < seeds; seed++) {
            try {
                new Run(seed).play();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e, e);
            }
        }
        assertThat(seen)
                .contains(
                        "REDIRECT",
                        "UNAVAILABLE",
                        "lost OK",
                        "UNCHANGED",
                        "LEADER",
                        "refused watches",
                        "replaced watches",
                        "OutcomeUnknownException UNKNOWN",
                        "SessionExpiredException UNKNOWN",
                        "ProposalRefusedException NOT_APPLIED");
    }

    private final class Run {
        private final Random random;
        private final ScriptedRun cluster;
        private final SimulatedEndpoints endpoints;
        private final History<RegisterModel.Input, RegisterModel.Output> history = new History<>();
        private final List<Sent> sent = new ArrayList<>();
        private final List<SimulatedWatcher> watchers = new ArrayList<>();
        private boolean hasWatchers = true;
        private long events;

        /** A write of the value, or a read if the value is empty. */
        private record Sent(long id, String value, CompletableFuture<?> result) {}

        Run(int seed) {
            random = new Random(new SplittableRandom(seed).nextLong());
            cluster = ScriptedRun.unchecked(seed, config -> {});
            IntStream.rangeClosed(1, 4)
                    .forEach(id -> cluster.start(cluster.newStore(id, List.of(1, 2, 3)), SupportedLevels.DEFAULT));
            endpoints = new SimulatedEndpoints(cluster, random, seen::add);
        }

        Run withoutWatchers() {
            hasWatchers = false;
            return this;
        }

        List<String> play() {
            ClientCore patient = client(120 * SECOND, 1 << 20);
            List<ClientCore> clients = List.of(patient, client(400 * MILLISECOND, 1 << 20), client(5 * SECOND, 4));
            cluster.await(
                    "discovery",
                    () -> clients.stream().allMatch(client -> client.endpoints().size() >= 3));
            endpoints.faultRate = random.nextDouble(0.2);
            for (int step = 0; step < 120; step++) {
                if (hasWatchers && step % 12 == 0) {
                    watchers.add(new SimulatedWatcher(
                            clients.get(step % 36 == 0 ? 1 : 0), endpoints, random, this::acknowledged));
                }
                ClientCore client = clients.get(random.nextInt(clients.size()));
                request(client, random.nextInt(3) == 0 ? "" : (client.equals(patient) ? "patient " : "value ") + step);
                if (step == 60) {
                    replaceInitialEndpoint();
                } else if (random.nextInt(15) == 0) {
                    disturb();
                }
                cluster.advance(random.nextLong(random.nextBoolean() ? MILLISECOND : 300 * MILLISECOND));
            }
            var _ = clients.get(2).close();
            endpoints.faultRate = 0;
            cluster.await("all results", () -> sent.stream().allMatch(each -> each.result.isDone()));
            cluster.advance(3 * SECOND); // delayed batches arrive
            cluster.kill(1);
            cluster.awaitDone(patient.propose(0, "end".getBytes(UTF_8), Completion.ON_EXECUTOR))
                    .join();
            List<String> journal = cluster.get(2).journal();
            cluster.await("the last command", () -> journal.contains("end"));
            check(journal);
            checkWatchers();
            return journal;
        }

        private List<String> acknowledged() {
            return sent.stream()
                    .filter(each ->
                            !each.value.isEmpty() && each.result.isDone() && !each.result.isCompletedExceptionally())
                    .map(Sent::value)
                    .toList();
        }

        /** The last change arrives in time although a node is partitioned, and cancelled watches leave nothing behind. */
        private void checkWatchers() {
            cluster.await("the last change", () -> watchers.stream().allMatch(watcher -> watcher.knows("end")));
            cluster.advance(12 * SECOND); // clients retry the endpoints that refused their watch requests
            int leader = cluster.awaitLeader(2, 3, 4).store().id();
            int[] others = IntStream.of(2, 3, 4).filter(id -> id != leader).toArray();
            for (int other : others) {
                cluster.network().clog(SimulatedNetwork.link(leader, other), 60 * SECOND);
                cluster.network().clog(SimulatedNetwork.link(other, leader), 60 * SECOND);
            }
            cluster.write("partitioned", others);
            cluster.advance(20 * SECOND);
            assertThat(watchers).allMatch(watcher -> watcher.knows("partitioned"));
            watchers.forEach(watcher -> watcher.check(cluster.get(others[0]).journal()));
            watchers.forEach(SimulatedWatcher::cancel);
            cluster.advance(SECOND);
            assertThat(cluster.all())
                    .allMatch(each -> each.node().metrics().queues().reads() == 0);
        }

        private ClientCore client(long timeoutNanos, long expiryEntries) {
            return new ClientCore(
                    new ClientSettings(
                            "simulated",
                            List.of(SimulatedEndpoints.address(1)),
                            timeoutNanos,
                            500 * MILLISECOND,
                            1000,
                            1 << 20,
                            expiryEntries),
                    endpoints);
        }

        /** Replaces server 1, the only address that the clients were configured with, by server 4. */
        private void replaceInitialEndpoint() {
            change(
                    now -> now.contains(NodeId.of(4)),
                    admin -> admin.addLearner(4, Plan.member(4).address()));
            change(now -> now.isVoter(NodeId.of(4)), admin -> admin.promote(4));
            change(now -> !now.contains(NodeId.of(1)), admin -> admin.remove(1));
        }

        private void change(Predicate<Membership> done, Function<MembershipAdmin, CompletableFuture<?>> change) {
            cluster.retryUntilDone(
                    node -> done.test(node.status().membership())
                            ? node.barrier()
                            : change.apply(node.membership()).thenRun(() -> {}),
                    1,
                    2,
                    3,
                    4);
        }

        private void disturb() {
            int victim = cluster.all().stream()
                    .filter(each -> each.node().status().isLeader())
                    .map(each -> each.store().id())
                    .findFirst()
                    .orElse(1 + random.nextInt(4));
            if (random.nextBoolean()) {
                cluster.restart(victim);
                return;
            }
            for (int other = 1; other <= 4; other++) {
                cluster.network().clog(SimulatedNetwork.link(victim, other), random.nextLong(2 * SECOND));
                cluster.network().clog(SimulatedNetwork.link(other, victim), random.nextLong(2 * SECOND));
            }
        }

        private void request(ClientCore client, String value) {
            long id = history.invoke(
                    "request " + sent.size(),
                    value.isEmpty() ? new RegisterModel.Get("key") : new RegisterModel.Put("key", value),
                    events++);
            CompletableFuture<?> result = value.isEmpty()
                    ? client.send(new Item(Item.Kind.LINEARIZABLE_READ, 0, 0, new byte[0]), Completion.ON_EXECUTOR)
                    : client.propose(0, value.getBytes(UTF_8), Completion.ON_EXECUTOR);
            sent.add(new Sent(id, value, result));
            var _ = result.thenAccept(done -> history.complete(
                    id,
                    done instanceof byte[] answer
                            ? new RegisterModel.Value(
                                    Optional.of(new String(answer, UTF_8)).filter(text -> !text.isEmpty()))
                            : new RegisterModel.Done(),
                    events++));
        }

        private void check(List<String> journal) {
            assertThat(journal).doesNotHaveDuplicates();
            for (Sent each : sent) {
                RaftException failure = (RaftException)
                        each.result.handle((done, problem) -> problem).join();
                if (failure != null) {
                    seen.add(failure.getClass().getSimpleName() + " " + failure.outcome());
                    assertThat(each.value).as("%s", failure).doesNotStartWith("patient");
                    if (journal.contains(each.value)) {
                        assertThat(failure.outcome())
                                .as("%s: %s", each.value, failure)
                                .isEqualTo(Outcome.UNKNOWN);
                        history.unknown(each.id);
                    } else {
                        history.failed(each.id);
                    }
                } else if (each.result.join() instanceof byte[] answer) {
                    String value = new String(answer, UTF_8);
                    history.guess(each.id, 2L * journal.indexOf(value) + 3);
                } else {
                    assertThat(journal).contains(each.value);
                }
                if (journal.contains(each.value)) {
                    history.guess(each.id, 2L * journal.indexOf(each.value) + 2);
                }
            }
            assertThat(LinearizabilityChecker.check(history, new RegisterModel(), 1_000_000))
                    .isInstanceOf(Verdict.Linearizable.class);
        }
    }
}
