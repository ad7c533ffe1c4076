package io.balsa.raft.testkit.throwing;

import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.ApplyReport;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.testkit.disk.SimulatedDisk;

/**
 * A race that random faults seldom produce, on the voters A, B and C. A leads at first, and every build throws unless the script says
 * otherwise. A script asserts nothing and never waits without a limit: the oracle and the run's last phase are the checks.
 */
enum Script {
    /** B answers as the second leader, and crashes before it can report. The first leader's word is not enough, nor is B's after a restart. */
    SECOND_LEADER_ANSWERS {
        @Override
        void play(Stage stage) {
            stage.drop(message -> message instanceof ApplyReport);
            stage.b.throwAt(_ -> false);
            stage.proposeOdd(stage.a);
            stage.replace(stage.a, stage.b);
            var _ = stage.b.group.clients.propose(stage.b);
            stage.pass(1);
            stage.b.server.crash(SimulatedDisk.Crash.PROCESS_ONLY, 0);
            stage.heal();
            stage.pass(30);
        }
    },

    /** B's promise reaches A two terms late, when B has shown the entry. */
    LATE_PROMISE {
        @Override
        void play(Stage stage) {
            stage.lagAndSucceed(stage.b);
            stage.delay(Stage.reportsFrom(stage.b).and(Stage.PROMISES), /* beats= */ 35);
            stage.proposeOdd(stage.a);
            stage.pass(2);
            stage.drop(Stage.reportsFrom(stage.b).or(Stage.reportsTo(stage.b)));
            stage.replace(stage.a, stage.c);
            stage.resume(stage.b);
            stage.replace(stage.c, stage.a);
            stage.pass(25);
        }
    },

    /** A's verdict stays uncommitted for long, and A would succeed at a second run. */
    SLOW_VERDICT {
        @Override
        void play(Stage stage) {
            stage.drop(message -> message instanceof AppendEntries && stage.verdicts() > 0);
            stage.proposeOdd(stage.a);
            stage.a.throwAt(_ -> false);
            stage.pass(10);
        }
    },

    /** B has promised, but gets no verdict. It hears that A has shown the entry, and then of a new term. */
    PROMISE_WITHOUT_VERDICT {
        @Override
        void play(Stage stage) {
            stage.lagAndSucceed(stage.b);
            stage.drop(Stage.entriesTo(stage.b).and(_ -> stage.verdicts() > 0));
            stage.proposeOdd(stage.a);
            stage.pass(3);
            stage.resume(stage.b);
            stage.replace(stage.a, stage.c);
        }
    },

    /** B is urged to promise while it runs the entry. */
    SLOW_COMMAND {
        @Override
        void play(Stage stage) {
            stage.b.throwAt(_ -> false);
            stage.b.server.commandCost(ThrowingRun.ELECTION_NANOS);
            stage.proposeOdd(stage.a);
            stage.pass(10);
        }
    },

    /** B holds a failure and a later success. It promises the second entry, and then commits only the first verdict. */
    TWO_VERDICTS {
        @Override
        void play(Stage stage) {
            stage.drop(Stage.reportsTo(stage.b));
            stage.suspend(stage.b);
            long first = stage.proposeOdd(stage.a);
            stage.b.throwAt(index -> index == first);
            stage.proposeOdd(stage.a);
            stage.resume(stage.b);
            stage.heal();
            stage.drop(Stage.entriesTo(stage.b).and(_ -> stage.verdicts() < 2));
            stage.drop(message -> message instanceof AppendEntriesAccepted && stage.verdicts() == 2);
            stage.pass(10);
        }
    },

    /** B holds a failure and a later success, and one verdict fails both. */
    HELD_SUCCESS {
        @Override
        void play(Stage stage) {
            stage.suspend(stage.a);
            stage.suspend(stage.b);
            long first = stage.proposeOdd(stage.a);
            stage.b.throwAt(index -> index == first);
            stage.proposeOdd(stage.a);
            stage.resume(stage.b);
            stage.resume(stage.a);
            stage.pass(5);
        }
    },

    /** A learns of B's success, which releases C from its promise. Then B is gone, and A still has that promise. */
    SUCCESS_STANDS {
        @Override
        void play(Stage stage) {
            stage.b.throwAt(_ -> false);
            stage.lagAndSucceed(stage.c);
            stage.drop(Stage.reportsFrom(stage.b));
            stage.proposeOdd(stage.a);
            stage.pass(3);
            stage.heal();
            stage.drop(Stage.reportsFrom(stage.c).or(message -> message instanceof TimeoutNow));
            stage.pass(2);
            stage.resume(stage.c);
            stage.b.server.crash(SimulatedDisk.Crash.PROCESS_ONLY, 6 * ThrowingRun.ELECTION_NANOS);
            stage.pass(25);
        }
    },

    /** B succeeds, begins a read after A has asked, and becomes absent. It may then restart or lead with a wrong snapshot. */
    READ_AFTER_QUESTION {
        @Override
        void play(Stage stage) {
            stage.b.throwAt(_ -> false);
            stage.drop(Stage.reportsFrom(stage.b));
            stage.proposeOdd(stage.a);
            stage.b.group.clients.read(stage.b);
            stage.pass(2);
            stage.drop(message -> message.from().equals(stage.b.server.id()));
            var _ = stage.b.node.snapshots().trigger();
            stage.pass(20);
            stage.heal();
            stage.perhaps(() -> stage.replace(stage.a, stage.b));
            stage.perhaps(() -> stage.b.server.crash(SimulatedDisk.Crash.PROCESS_ONLY, 0));
        }
    },

    /** A closes with a committed command that it has yet to run, and at which only the others throw. */
    RESIGNATION {
        @Override
        void play(Stage stage) {
            stage.proposeOdd(stage.a); // only a node that has seen a throw resigns
            stage.pass(2);
            stage.drop(message -> message instanceof ApplyReport);
            stage.lagAndSucceed(stage.a);
            stage.proposeOdd(stage.a);
            var _ = stage.a.node.finishVerdicts();
            stage.pass(1);
            stage.resume(stage.a);
            stage.a.server.crash(SimulatedDisk.Crash.PROCESS_ONLY, 6 * ThrowingRun.ELECTION_NANOS);
            stage.heal();
            stage.pass(25);
        }
    },

    /** An operator vouches for B, which has crashed. A promises, but after the verdict it answers its next command and becomes absent. */
    FORMER_LEADER_GOES_ON {
        @Override
        void play(Stage stage) {
            stage.drop(message -> message instanceof ApplyReport);
            long first = stage.proposeOdd(stage.a);
            stage.a.throwAt(index -> index == first);
            stage.proposeOdd(stage.a);
            stage.replace(stage.a, stage.b);
            stage.replace(stage.b, stage.c);
            stage.b.server.crash(SimulatedDisk.Crash.PROCESS_ONLY, 0);
            stage.heal();
            stage.pass(5);
            stage.drop(Stage.reportsFrom(stage.a).or(Stage.reportsTo(stage.a)).and(_ -> stage.verdicts() > 0));
            var _ = NodeAccess.of(stage.c.node).skip(first, /* isForced= */ false);
            stage.pass(3);
            stage.drop(message -> message.from().equals(stage.a.server.id()));
            stage.pass(20);
        }
    },

    /** The witness C comes to lead while A and B have paused in a replay. One of them must take over. */
    WITNESS_LEADS {
        @Override
        void play(Stage stage) {
            stage.drop(message -> message instanceof ApplyReport);
            stage.suspend(stage.a);
            stage.suspend(stage.b);
            stage.proposeOdd(stage.a);
            stage.proposeOdd(stage.a);
            stage.resume(stage.a);
            stage.resume(stage.b);
            stage.replace(stage.a, stage.c);
        }
    };

    abstract void play(Stage stage);
}
