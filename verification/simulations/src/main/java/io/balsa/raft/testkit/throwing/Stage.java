package io.balsa.raft.testkit.throwing;

import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.ApplyReport;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.testkit.plan.Fate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** What a {@link Script} can do to a group of three voters. Times count heartbeats, and each step lets its effect settle. */
final class Stage {

    static final Predicate<Message> PROMISES =
            message -> message instanceof ApplyReport report && report.promisedIndex() != 0;

    private static final long BEAT_NANOS = ThrowingRun.ELECTION_NANOS / 5;

    final Replica a;
    final Replica b;
    final Replica c;

    private final ThrowingRun run;

    Stage(Group group) {
        run = group.run;
        a = group.leader().orElseThrow();
        List<Replica> followers =
                group.replicas().stream().filter(other -> !other.equals(a)).toList();
        b = followers.get(0);
        c = followers.get(1);
    }

    static Predicate<Message> reportsFrom(Replica sender) {
        return message -> message instanceof ApplyReport && message.from().equals(sender.server.id());
    }

    static Predicate<Message> reportsTo(Replica receiver) {
        return message -> message instanceof ApplyReport && message.to().equals(receiver.server.id());
    }

    static Predicate<Message> entriesTo(Replica receiver) {
        return message -> message instanceof AppendEntries && message.to().equals(receiver.server.id());
    }

    /** How many verdicts the leaders have appended. */
    int verdicts() {
        return a.group.oracle.appendedVerdicts();
    }

    void drop(Predicate<Message> messages) {
        run.faults.addRule(messages, Fate.LOST);
    }

    void delay(Predicate<Message> messages, int beats) {
        run.faults.addRule(messages, Fate.arrives(beats * BEAT_NANOS));
    }

    void heal() {
        run.faults.clearRules();
    }

    /** Returns the command's index, unless a timer's entry precedes it. */
    long proposeOdd(Replica leader) {
        long index = leader.node.status().lastIndex() + 1;
        leader.group.clients.proposeOdd(leader);
        pass(2);
        return index;
    }

    /** Silences the leader until the successor has won an election. A requested transfer would refuse a successor that has paused. */
    void replace(Replica leader, Replica successor) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        drop(message -> !ended.isDone()
                && switch (message) {
                    case Heartbeat _, AppendEntries _ -> message.from().equals(leader.server.id());
                    case PreVote _ -> !message.from().equals(successor.server.id());
                    default -> false;
                });
        for (int beats = 0; beats < 30 && !successor.node.status().isLeader(); beats++) {
            pass(1);
        }
        ended.complete(null);
        pass(2);
    }

    /** Takes this step in half of the seeds. */
    void perhaps(Runnable step) {
        if (run.draws.nextBoolean()) {
            step.run();
        }
    }

    void lagAndSucceed(Replica replica) {
        replica.throwAt(_ -> false);
        suspend(replica);
    }

    void suspend(Replica replica) {
        replica.server.suspendApply(true);
    }

    void resume(Replica replica) {
        replica.server.suspendApply(false);
        pass(2);
    }

    void pass(int beats) {
        run.advance(beats * BEAT_NANOS);
    }
}
