package io.balsa.raft.testkit.throwing;

import io.balsa.raft.MembershipAdmin;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.testkit.disk.SimulatedDisk;
import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.plan.Fate;
import io.balsa.raft.testkit.plan.Fates;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.world.CrashModes;
import io.balsa.raft.testkit.world.Cut;
import io.balsa.raft.testkit.world.SimulatedNetwork;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Disturbs a run: at random times, and right after the steps of a verdict, which random times would seldom hit. */
final class Faults implements Fates {

    private static final long MILLISECOND = 1_000_000;
    private static final long LONGEST_NANOS = 6 * ThrowingRun.ELECTION_NANOS;

    private record Rule(Predicate<Message> messages, Fate fate) {}

    private final ThrowingRun run;
    private final Draws draws;
    private final double loss;
    private final double lateness;
    private final double aim;
    private final long meanGapNanos;
    private final List<Consumer<Replica>> kinds = new ArrayList<>();
    private final Set<Replica> aimedAt = new HashSet<>(); // never iterated
    private final List<Rule> rules = new ArrayList<>();
    private Optional<Fate> ruledFate = Optional.empty(); // of the message that is being sent
    private boolean isActive;

    Faults(ThrowingRun run, Draws draws) {
        this.run = run;
        this.draws = draws;
        loss = draws.nextBoolean() ? 0 : draws.logUniform(1, 15) / 100.0;
        lateness = draws.nextBoolean() ? 0 : draws.logUniform(1, 10) / 100.0;
        aim = draws.logUniform(2, 40) / 100.0;
        meanGapNanos = draws.logUniform(ThrowingRun.ELECTION_NANOS, LONGEST_NANOS);
        Stream.<Consumer<Replica>>of(
                        victim -> victim.server.crash(CrashModes.any(draws), duration()),
                        victim -> victim.server.crash(SimulatedDisk.Crash.PROCESS_ONLY, duration()),
                        victim -> victim.server.restart(duration()),
                        victim -> victim.server.pause(duration()),
                        this::isolate,
                        this::cutSomeLinks,
                        this::delayLink,
                        this::transfer,
                        this::snapshot,
                        this::changeMembership)
                .filter(_ -> draws.chance(0.7))
                .forEach(kinds::add);
        kinds.add(this::isolate);
    }

    void start() {
        isActive = true;
        if (draws.chance(0.15)) { // a command that takes time needs a thread, which is slow to simulate
            run.servers.forEach(server -> server.commandCost(draws.logUniform(MILLISECOND, 60 * MILLISECOND)));
        }
        scheduleNext();
    }

    void stop() {
        isActive = false;
        run.network.endFaults();
        run.servers.forEach(Server::recover);
    }

    private void scheduleNext() {
        run.world.in(draws.between(0, 2 * meanGapNanos), () -> {
            if (isActive) {
                run.pick(run.servers).replica(run.pick(run.groups)).ifPresent(this::strike);
                scheduleNext();
            }
        });
    }

    /** The replica has run an odd entry, has promised, or has appended a verdict or a resignation. */
    void onCriticalStep(Replica replica) {
        if (isActive && draws.chance(aim / 2) && aimedAt.add(replica)) {
            run.world.in(draws.logUniform(1_000, 20 * MILLISECOND), () -> {
                (draws.chance(0.7) ? Optional.of(replica) : replica.group.leader()).ifPresent(this::strike);
                replica.group.replicas().forEach(replica.group.clients::read);
            });
            run.world.in(ThrowingRun.ELECTION_NANOS, () -> aimedAt.remove(replica));
        }
    }

    private void strike(Replica victim) {
        if (isActive && victim.isRunning()) {
            run.pick(kinds).accept(victim);
        }
    }

    private long duration() {
        return draws.nextBoolean() ? draws.between(0, LONGEST_NANOS) : draws.logUniform(MILLISECOND, LONGEST_NANOS);
    }

    private void isolate(Replica victim) {
        cut(victim, /* share= */ 1);
    }

    private void cutSomeLinks(Replica victim) {
        cut(victim, /* share= */ 0.5);
    }

    private void cut(Replica victim, double share) {
        Cut cut = new Cut(Fault.HOLES, () -> false);
        int own = victim.server.number;
        for (Server peer : run.servers) {
            IntStream.of(SimulatedNetwork.link(own, peer.number), SimulatedNetwork.link(peer.number, own))
                    .filter(_ -> draws.chance(share))
                    .forEach(cut::add);
        }
        long nanos = duration();
        victim.log("loses " + share + " of its links for " + nanos / 1e9 + " s");
        run.network.cut(cut);
        run.world.in(nanos, () -> run.network.heal(cut));
    }

    private void delayLink(Replica victim) {
        int own = victim.server.number;
        int peer = run.pick(run.servers).number;
        run.network.clog(
                draws.nextBoolean() ? SimulatedNetwork.link(own, peer) : SimulatedNetwork.link(peer, own), duration());
    }

    private void transfer(Replica victim) {
        victim.group.leader().ifPresent(leader -> {
            var _ = leader.equals(victim)
                    ? leader.node.transferLeadership()
                    : leader.node.transferLeadership(victim.server.number);
        });
    }

    private void snapshot(Replica victim) {
        var _ = victim.node.snapshots().trigger();
    }

    private void changeMembership(Replica victim) {
        victim.group.leader().ifPresent(leader -> {
            Server subject = draws.nextBoolean() ? victim.server : run.pick(run.servers);
            leader.log("is asked to change the role of " + subject);
            var _ = change(leader.node, subject).thenRun(() -> run.count(Sighting.MEMBERSHIP_CHANGE));
        });
    }

    private CompletableFuture<Membership> change(RaftNode leader, Server subject) {
        Membership now = leader.status().membership();
        MembershipAdmin admin = leader.membership();
        if (!now.contains(subject.id())) {
            return admin.addLearner(subject.number, subject.member().address());
        }
        if (now.isLearner(subject.id()) && draws.chance(0.7)) {
            return admin.promote(subject.number);
        }
        return draws.nextBoolean() ? admin.demote(subject.number) : admin.remove(subject.number);
    }

    /** Gives these messages a fate. A later rule overrides an earlier one. */
    void addRule(Predicate<Message> messages, Fate fate) {
        rules.addFirst(new Rule(messages, fate));
    }

    void clearRules() {
        rules.clear();
    }

    /** The network asks for this message's fate next. */
    void onSend(Message message) {
        ruledFate = rules.isEmpty()
                ? Optional.empty()
                : rules.stream()
                        .filter(rule -> rule.messages.test(message))
                        .map(Rule::fate)
                        .findFirst();
    }

    @Override
    public Fate fate(int link, int kind, long number) {
        Optional<Fate> ruled = ruledFate;
        ruledFate = Optional.empty();
        return ruled.orElseGet(this::drawFate);
    }

    private Fate drawFate() {
        if (isActive && draws.chance(loss)) {
            return Fate.LOST;
        }
        boolean isLate = isActive && draws.chance(lateness);
        long nanos = isLate ? draws.logUniform(MILLISECOND, LONGEST_NANOS) : draws.logUniform(50_000, 5 * MILLISECOND);
        return isActive && draws.chance(0.01) ? new Fate(/* lost= */ false, nanos, duration()) : Fate.arrives(nanos);
    }
}
