package io.balsa.raft.cli.host;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HttpCallException;
import io.balsa.raft.remote.waiting.Waits;
import io.balsa.raft.text.Endpoint;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Carries out one move: the new replica joins, catches up as a learner, and takes the old one's vote in one change. Each step is
 * derived from a fresh view and is conditional on its membership, so a change by anyone else cannot cost the group a voter.
 */
final class Mover {

    /** How long a step other than catching up may take. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final long FIRST_PAUSE_MILLIS = 10;
    private static final long LONGEST_PAUSE_MILLIS = 500;

    private final Hosts hosts;
    private final Placement.Move move;
    private final String address;
    private final Set<Long> emptied;
    private final Duration timeout;
    private String awaited = "";
    private boolean copying;
    private long goal = -1;
    private long stepNanos = System.nanoTime();
    private boolean triedTransfer;
    private boolean addedLearner;

    /**
     * Prepares a move, whose time limits count from now.
     *
     * @param address the peer address of the host that receives the replica
     * @param emptied hosts whose failures do not hold the move back
     */
    Mover(Hosts hosts, Placement.Move move, String address, Set<Long> emptied, Duration timeout) {
        this.hosts = hosts;
        this.move = move;
        this.address = address;
        this.emptied = emptied;
        this.timeout = timeout;
    }

    /** Returns when the move is done, or another change has made it pointless. */
    void run() throws CommandFailure, InterruptedException {
        try (Waits.Wait wait = hosts.waits().begin()) {
            for (long pause = FIRST_PAUSE_MILLIS; ; pause = Math.min(pause * 3 / 2, LONGEST_PAUSE_MILLIS)) {
                long before = stepNanos;
                try {
                    if (step(hosts.view(move.group()))) {
                        return;
                    }
                } catch (HttpCallException e) {
                    if (e.isAccessDenied()) {
                        throw e;
                    }
                    awaited = String.valueOf(e.getMessage());
                }
                Duration limit = copying ? timeout : Collections.min(List.of(timeout, PATIENCE));
                if (System.nanoTime() - stepNanos > limit.toNanos()) {
                    withdrawUnreachedLearner();
                    throw new CommandFailure(awaited);
                }
                pause = stepNanos == before ? pause : FIRST_PAUSE_MILLIS;
                wait.explain(stepNanos == before ? "group " + move.group() + ": " + awaited : "");
                TimeUnit.MILLISECONDS.sleep(pause);
            }
        }
    }

    private boolean step(GroupView group) throws CommandFailure {
        Replica leader = group.current();
        if (!group.isSettled()) {
            return await(leader.leads() ? "its membership is changing" : "it has no leader");
        }
        boolean sourceLeft = move.from().isPresent()
                && leader.member(move.from().getAsLong()).isEmpty();
        if (sourceLeft) {
            deleteSource(group, move.from().getAsLong());
            return true;
        }
        AdminClient admin = hosts.admin(leader.host()).group(move.group()).onlyIfAt(leader.membershipIndex());
        if (move.to().isEmpty()) {
            long learner = move.from().getAsLong();
            return leader.hasVoter(learner)
                    || leader.recovering().contains(learner)
                    || did(() -> admin.remove(learner));
        }
        long to = move.to().getAsLong();
        return leader.hasVoter(to) || replace(group, admin, to);
    }

    private void deleteSource(GroupView group, long host) throws CommandFailure {
        if (group.on(host).isPresent()) {
            hosts.require(host).delete(move.group());
        }
    }

    private boolean replace(GroupView group, AdminClient admin, long to) throws CommandFailure {
        Replica leader = group.current();
        goal = goal < 0 ? leader.commitIndex() : goal;
        for (long voter : leader.voters()) {
            Optional<String> obstacle = group.obstacle(voter, goal);
            if (obstacle.isPresent()
                    && !emptied.contains(voter)
                    && voter != move.from().orElse(0)) {
                return await("its voter on host " + voter + " " + obstacle.get());
            }
        }
        if (!prepareLearner(group, admin, to)) {
            return false;
        }
        if (move.from().isEmpty()) {
            return did(() -> admin.promote(to));
        }
        long from = move.from().getAsLong();
        if (leader.host() == from && leader.voters().size() > 1 && !triedTransfer) {
            triedTransfer = true; // on failure, the leader transfers once its removal commits
            return did(admin::transferLeadership);
        }
        return did(() -> admin.replace(from, to, address));
    }

    /** Whether the learner exists, has its predecessor's priority and has caught up. Otherwise takes one step towards that. */
    private boolean prepareLearner(GroupView group, AdminClient admin, long to) throws CommandFailure {
        Replica leader = group.current();
        if (group.on(to).isEmpty()) {
            hosts.require(to).join(move.group(), group.seedsFor(to));
        }
        Optional<Member> learner = leader.member(to);
        if (learner.isEmpty()) {
            addedLearner = true;
            return did(() -> admin.addLearner(to, address));
        }
        if (!Endpoint.isSame(learner.get().address(), address)) {
            return did(() -> admin.changeAddress(to, address));
        }
        int priority = leader.priorityOf(move.from().orElse(to));
        if (leader.priorityOf(to) != priority) {
            return did(() -> admin.changePriority(to, priority));
        }
        copying = group.on(to).flatMap(Replica::leaderId).isPresent();
        if (!copying) {
            return await("the leader on host " + leader.host() + " does not reach host " + to + " at " + address
                    + "; check the address, and run 'doctor'");
        }
        Optional<String> obstacle = group.obstacle(to, goal);
        return obstacle.isEmpty() || await("the new replica on host " + to + " " + obstacle.get());
    }

    /** A learner that never heard its leader, usually because of a mistyped address, has nothing worth keeping. */
    private void withdrawUnreachedLearner() throws CommandFailure {
        if (!addedLearner || copying) {
            return;
        }
        long to = move.to().getAsLong();
        try {
            GroupView group = hosts.view(move.group());
            Replica leader = group.current();
            if (group.isSettled()
                    && leader.member(to).isPresent()
                    && !leader.hasVoter(to)
                    && group.on(to).filter(replica -> replica.lastIndex() == 0).isPresent()) {
                hosts.admin(leader.host())
                        .group(move.group())
                        .onlyIfAt(leader.membershipIndex())
                        .remove(to);
                hosts.require(to).delete(move.group());
            }
        } catch (HttpCallException e) {
            awaited += "; its learner on host " + to + " could not be withdrawn: " + e.getMessage();
        }
    }

    private boolean await(String what) {
        awaited = what;
        return false;
    }

    private boolean did(Runnable change) {
        change.run();
        stepNanos = System.nanoTime();
        return false;
    }
}
