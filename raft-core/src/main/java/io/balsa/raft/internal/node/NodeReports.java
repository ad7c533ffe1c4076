package io.balsa.raft.internal.node;

import io.balsa.raft.MemberStatus;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.telemetry.Meter;
import io.balsa.raft.internal.runtime.telemetry.StoppedView;
import io.balsa.raft.internal.shared.access.Diagnosis;
import io.balsa.raft.internal.shared.access.Profile;
import io.balsa.raft.internal.shared.access.StalledCommand;
import io.balsa.raft.internal.shared.access.StateMeter;
import io.balsa.raft.metrics.RaftMetrics;
import io.balsa.raft.storage.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a node reports about itself, in any lifecycle state: its health, metrics, limits and poison commands. Thread-safe. */
record NodeReports(NodeParts parts, SupportedLevels levels, NodeLifecycle lifecycle, Meter meter) {

    RaftHealth health() {
        RunningNode node = lifecycle.running();
        if (node == null || !lifecycle.takesRequests()) {
            NodeStoppedException stopped = lifecycle.notRunning();
            List<RaftHealth.Problem> problems = new ArrayList<>();
            problems.add(new RaftHealth.Problem(
                    RaftHealth.Kind.STOPPED,
                    stopped.getMessage() + (stopped.getCause() == null ? "" : ": " + stopped.getCause())));
            lifecycle.contradiction().ifPresent(problems::add);
            return new RaftHealth(false, false, problems);
        }
        if (lifecycle.contradiction().isPresent()) {
            // Other problems would suggest remedies that destroy the data.
            return new RaftHealth(true, false, List.of(lifecycle.contradiction().get()));
        }
        List<RaftHealth.Problem> known =
                new ArrayList<>(node.health().problems().get());
        known.addAll(lifecycle.placement().clientProblems());
        stateMeter().heapProblem(Runtime.getRuntime().maxMemory()).ifPresent(known::add);
        return node.health()
                .check(lifecycle.status())
                .judge(members(), known, lifecycle.placement().stall());
    }

    List<MemberStatus> members() {
        RunningNode node = lifecycle.running();
        List<MemberStatus> members = node == null ? List.of() : node.health().members();
        return lifecycle.hasStopped()
                ? members.stream().map(StoppedView::member).toList()
                : members;
    }

    RaftMetrics metrics() {
        return meter.read(
                lifecycle.status(), members(), queues(), new RaftMetrics.State(firstDifferingIndex(), tables()));
    }

    List<RaftMetrics.Table> tables() {
        return lifecycle.application().changes().tables().sizes();
    }

    RaftMetrics.Queues queues() {
        RunningNode node = lifecycle.running();
        if (node == null) {
            return meter.queues(lifecycle.status(), 0, 0, 0, 0, 0);
        }
        long writeNanos = lifecycle.hasStopped() ? 0 : meter.oldestWriteNanos();
        long lagNanos = lifecycle.hasStopped() ? 0 : node.health().lag().lagNanos();
        return meter.queues(
                lifecycle.status(),
                node.pendingBytes(),
                node.waitingReads(),
                writeNanos,
                lagNanos,
                node.proposals().queueDelayNanos().getAsLong());
    }

    long firstDifferingIndex() {
        RunningNode node = lifecycle.running();
        return node == null ? 0 : node.state().divergence().firstDifferingIndex();
    }

    long thrownCount() {
        RunningNode node = lifecycle.running();
        return node == null ? 0 : node.failures().thrownCount();
    }

    Optional<Throwable> firstThrown() {
        return Optional.ofNullable(lifecycle.running())
                .flatMap(node -> node.failures().firstThrown());
    }

    boolean onlyAwaitsLeader(long attemptNanos) {
        RunningNode node = lifecycle.running();
        return node != null && node.proposals().onlyAwaitsLeader(attemptNanos);
    }

    StateMeter stateMeter() {
        return lifecycle.stateMeter();
    }

    Profile profile() {
        return new Profile(parts.config().maxCommandBytes(), parts.config().maxQueueDelay(), meter.durations());
    }

    Diagnosis diagnosis() {
        RunningNode node = lifecycle.running();
        if (node == null) {
            return new Diagnosis(
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    0,
                    List.of(),
                    List.of(),
                    "",
                    1,
                    Long.MAX_VALUE,
                    levels.highest());
        }
        var failures = node.failures();
        return new Diagnosis(
                lifecycle.hasFailed() ? failures.fatal() : Optional.empty(),
                lifecycle.hasStopped() ? Optional.empty() : stalledCommand(node),
                lifecycle.hasStopped()
                        ? Optional.empty()
                        : node.admin().verdicts().openEntry(),
                failures.firstFailed(),
                failures.skippedIndexes(),
                failures.skips().logged().stream().map(LogPosition::index).toList(),
                failures.skipSetting(),
                node.snapshots().firstLogIndex().getAsLong(),
                failures.recoveredIndex(),
                levels.highest());
    }

    private static Optional<StalledCommand> stalledCommand(RunningNode node) {
        long nanos = node.health().watchdog().applyStallNanos();
        return node.failures()
                .running(nanos)
                .filter(_ -> nanos > 0 && node.health().watchdog().applyStallNanos() >= nanos);
    }
}
