package io.balsa.raft.remote.healthy;

import static io.balsa.raft.remote.healthy.Cluster.MAIN_GROUP;
import static io.balsa.raft.remote.healthy.Workload.MILLI;
import static io.balsa.raft.remote.healthy.Workload.SECOND;

import io.balsa.raft.NotLeaderException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.remote.healthy.Workload.Administration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs one seed's {@link Workload} on a {@link Cluster} without faults, and compares the outcome with a {@link PlainQueue}. */
final class HealthyRun {

    enum Rule {
        /**
         * No request fails that the plain queue completes within its caller's timeout. A change of the leader fails the requests of
         * local callers, which do not repeat them. {@link #ELECTIONS} and {@link #ORDER} judge those failures.
         */
        FAILURES,
        /**
         * No request takes longer than twice the plain queue's time, plus {@link #allowanceNanos}. Later requests cannot always be kept
         * from delaying it: a transaction ends with its last command, queries take turns with commands, and a busy group serves remote clients
         * in turn. The plain queue's time is therefore that of its slowest call while the request waits.
         */
        LATENCY,
        /**
         * A read waits for the leader's window, and not for the queue before it, even if commits grow with their transactions. This holds
         * for commands of equal cost, because the leader cannot foresee others. Remote clients begin with cheap commands.
         */
        READS,
        /**
         * At twice the capacity, callers with deadlines get 80% of the capacity in time, and no refused command is applied. A plain queue
         * would serve none of them, so this rule replaces {@link #FAILURES} and {@link #LATENCY}.
         */
        DEADLINES,
        /**
         * The refusals, delays and reads of a database with {@link SlowCommits} stay within that shape's bounds. No node reports a stall or
         * turns unready, and the leader stays. This rule replaces {@link #FAILURES}, {@link #LATENCY} and {@link #READS}.
         */
        SLOW_COMMITS,
        /**
         * An activation or the leader's removal takes effect after the commands that were proposed before it. This cannot hold for
         * a command that has not reached the leader, such as one that waits in a remote client.
         */
        ORDER,
        /**
         * No election occurs that the workload did not ask for, unless clients have already waited for seconds. The machines are equal,
         * so such an election does not help, and no second one follows. A command that outlasts {@code silenceThreshold} may cause one
         * more, because its leader cannot tell it from a command that hangs.
         */
        ELECTIONS,
        /** Some node is ready, except while a single call of the state machine outlasts {@code silenceThreshold}. */
        READINESS
    }

    /**
     * What the plain queue does not pay for: replication, a window that opens over several round trips, and a refused remote client's
     * backoff of up to 256 ms. A read also waits for the window, which is worth 250 ms.
     */
    private static final long REPLICATION_NANOS = SECOND;

    /**
     * No queue can interrupt a call, so a request that finds the plain queue idle may just miss its turn in the cluster. That can happen on
     * the leader, again on the follower that has forwarded it, and once more while the leader learns of a new cost.
     */
    private static final int MISSED_TURNS = 3;

    /** A leader may append this many commands before it knows their cost. */
    private static final int BURST_COMMANDS = 128;

    private static final long FORWARDING_NANOS = 50 * MILLI;
    private static final long SUFFERING_NANOS = 2 * SECOND;
    private static final long MAX_RUN_NANOS = 300 * SECOND;

    private final Workload workload;
    private final Cluster cluster;
    private final Traffic traffic;
    private final Map<Rule, String> violations = new EnumMap<>(Rule.class);
    private final List<Long> termStartsNanos = new ArrayList<>();
    private long term;
    private long unreadySinceNanos = -1;
    private long longestUnreadyNanos;

    HealthyRun(long seed) {
        this(Workload.of(seed));
    }

    HealthyRun(Workload workload) {
        this(workload, /* timing= */ 0);
    }

    HealthyRun(Workload workload, int timing) {
        this.workload = workload;
        cluster = new Cluster(workload, timing);
        traffic = new Traffic(cluster);
    }

    /** Returns the first violation of each of these rules. */
    List<String> run(Set<Rule> rules) {
        try {
            cluster.start();
            traffic.connect();
            cluster.resetTime();
            term = cluster.term(MAIN_GROUP);
            traffic.start();
            cluster.advanceUntil(MAX_RUN_NANOS, this::observeUntilEnd);
            cluster.advanceUntil(2 * SECOND, () -> false); // for an election that has begun
            cluster.advanceUntil(MAX_RUN_NANOS, cluster::isIdle);
            workload.slowCommits()
                    .ifPresentOrElse(this::judge, () -> judge(new PlainQueue(workload, cluster.requests)));
        } finally {
            cluster.world.end();
        }
        return violations.entrySet().stream()
                .filter(violation -> rules.contains(violation.getKey()))
                .map(violation -> violation + "; " + traffic + ", " + workload)
                .toList();
    }

    long refusals() {
        return cluster.requests.stream()
                .filter(request -> request.failure instanceof ProposalRefusedException)
                .count();
    }

    long slowestReadNanos() {
        return traffic.slowestCheapReadNanos();
    }

    long slowestRequestNanos() {
        return cluster.requests.stream()
                .mapToLong(request -> request.endedNanos - request.sentNanos)
                .max()
                .orElseThrow();
    }

    long hash() {
        return cluster.world.hash();
    }

    private boolean observeUntilEnd() {
        if (cluster.term(MAIN_GROUP) > term) {
            term = cluster.term(MAIN_GROUP);
            termStartsNanos.add(cluster.nowNanos());
        }
        if (cluster.servers.stream()
                .anyMatch(server -> server.node(MAIN_GROUP).health().ready())) {
            unreadySinceNanos = -1;
        } else {
            unreadySinceNanos = unreadySinceNanos < 0 ? cluster.nowNanos() : unreadySinceNanos;
            longestUnreadyNanos = Math.max(longestUnreadyNanos, cluster.nowNanos() - unreadySinceNanos);
        }
        boolean isNewTerm = termStartsNanos.stream().anyMatch(nanos -> cluster.nowNanos() - nanos < SECOND);
        if (workload.slowCommits().isPresent() && !isNewTerm) {
            cluster.voters()
                    .forEach(server -> expectServing(server.node(MAIN_GROUP).health()));
        }
        return traffic.hasEnded();
    }

    private void expectServing(RaftHealth health) {
        if (!health.ready()
                || health.problems().stream().anyMatch(problem -> problem.kind() == RaftHealth.Kind.STALLED)) {
            report(Rule.SLOW_COMMITS, "at " + cluster.nowNanos() / MILLI + " ms, a node reported " + health);
        }
    }

    private void judge(PlainQueue plain) {
        if (workload.callers() == Workload.Callers.WITH_DEADLINES) {
            judgeDeadlines();
        } else {
            judgeRequests(plain);
        }
        judgeReads(plain);
        judgeOrder();
        judgeElections();
        long silenceNanos = cluster.config.silenceThreshold().toNanos();
        if (longestUnreadyNanos > Math.max(0, plain.longestStallNanos() - silenceNanos) + REPLICATION_NANOS) {
            report(Rule.READINESS, "no node was ready for " + longestUnreadyNanos / MILLI + " ms");
        }
    }

    private void judge(SlowCommits commits) {
        // Each disk is erratic by itself, so a follower can be twice as fast for seconds while the leader refuses.
        boolean mayTransfer = commits.shape() == SlowCommits.Shape.ERRATIC && refusals() > 0;
        if (termStartsNanos.size() > (mayTransfer ? 1 : 0)) {
            report(Rule.SLOW_COMMITS, "terms began at " + termStartsNanos + " ns");
        }
        if (traffic.slowestCheapReadNanos() > commits.maxReadNanos()) {
            report(Rule.SLOW_COMMITS, "a read took " + traffic.slowestCheapReadNanos() / MILLI + " ms");
        }
        boolean isSteady = workload.callers() == Workload.Callers.STEADY;
        long lateNanos = isSteady ? SlowCommits.LATE_NANOS : 2 * workload.durationNanos();
        long harmed = 0;
        for (Request request : cluster.requests) {
            boolean isRefused = commits.refusesLate() && request.failure instanceof ProposalRefusedException;
            if (!request.hasEnded() || (request.failure != null && !isRefused && !mayFail(request, 0))) {
                report(Rule.SLOW_COMMITS, request + " did not succeed: " + request.failure);
            } else if (request.failure != null || request.endedNanos - request.sentNanos > lateNanos) {
                harmed++;
                if (request.sentNanos > commits.recoveryNanos()) {
                    report(Rule.SLOW_COMMITS, request + " was still refused or late");
                }
            }
        }
        if (harmed > commits.maxHarmed()) {
            report(
                    Rule.SLOW_COMMITS,
                    harmed + " commands were refused or late, of " + commits.maxHarmed() + " allowed");
        }
    }

    private void judgeRequests(PlainQueue plain) {
        for (Request request : cluster.requests) {
            long plainNanos = plain.nanosOf(request);
            long nanos = (request.hasEnded() ? request.endedNanos : cluster.nowNanos()) - request.sentNanos;
            if (request.failure != null && !mayFail(request, plainNanos)) {
                report(Rule.FAILURES, request + " failed after " + against(nanos, plainNanos) + ": " + request.failure);
            }
            long overNanos = nanos - allowanceNanos(plain);
            if (overNanos > 2 * plainNanos && overNanos > 2 * plain.longestNanosDuring(request, nanos)) {
                report(Rule.LATENCY, request + " took " + against(nanos, plainNanos));
            }
        }
    }

    /** Only the second half of the run counts, because an unlimited queue needs some time to make every command late. */
    private void judgeDeadlines() {
        long halfNanos = workload.durationNanos() / 2;
        long usefulNanos = 0;
        for (Request request : cluster.requests) {
            if (request.failure == null && request.endedNanos >= halfNanos && request.endedNanos < 2 * halfNanos) {
                usefulNanos += request.costNanos;
            } else if (request.failure instanceof ProposalRefusedException && request.level != 0) {
                report(Rule.DEADLINES, request + " was applied despite " + request.failure);
            }
        }
        if (usefulNanos < 0.8 * halfNanos) {
            report(Rule.DEADLINES, 100 * usefulNanos / halfNanos + "% of the capacity reached its callers in time");
        }
    }

    private void judgeReads(PlainQueue plain) {
        // A read may just miss one transaction, and wait for the next too. Each has its commit, a query before it, and
        // commands that are worth a query and four commits.
        long transactionNanos = 2 * plain.longestStallNanos() + 4 * workload.commitNanos();
        int transactions = workload.queryNanos() > 0 ? 4 : 2; // the two readers' queries take turns with commands
        long limitNanos =
                REPLICATION_NANOS + transactions * transactionNanos + BURST_COMMANDS * workload.nanosPerCommand();
        boolean isForeseeable =
                workload.cost() == Workload.Cost.CONSTANT && !workload.route().isRemote();
        if (isForeseeable && traffic.slowestCheapReadNanos() > limitNanos) {
            report(Rule.READS, "a read took " + traffic.slowestCheapReadNanos() / MILLI + " ms");
        }
    }

    private int askedElections() {
        return workload.administration() == Administration.REMOVE_LEADER ? 1 : 0;
    }

    private static long allowanceNanos(PlainQueue plain) {
        return REPLICATION_NANOS + MISSED_TURNS * plain.longestStallNanos();
    }

    private boolean mayFail(Request request, long plainNanos) {
        if (isRemote(request)) {
            return plainNanos > Traffic.REMOTE_TIMEOUT_NANOS;
        }
        return cluster.term(request.group) > request.firstTerm
                && (request.failure instanceof NotLeaderException
                        || request.failure instanceof OutcomeUnknownException
                        || (request.failure instanceof ProposalRefusedException refused
                                && refused.reason() == ProposalRefusedException.Reason.TRANSFER_IN_PROGRESS));
    }

    private boolean isRemote(Request request) {
        return request.kind == Request.Kind.COMMAND
                && request.group == MAIN_GROUP
                && workload.route().isRemote();
    }

    private void judgeOrder() {
        Request change = traffic.administration();
        boolean ordered = workload.administration() == Administration.ACTIVATION
                || workload.administration() == Administration.REMOVE_LEADER;
        if (!ordered || change.failure != null || workload.route().isRemote()) {
            return;
        }
        boolean forwarded = workload.route().forwards();
        for (Request request : cluster.requests.subList(0, change.id)) {
            boolean precedes = request.kind == Request.Kind.COMMAND
                    && request.group == MAIN_GROUP
                    && request.firstTerm == change.firstTerm
                    && request.sentNanos <= change.sentNanos - (forwarded ? FORWARDING_NANOS : 0);
            if (precedes && (request.level != 1 || request.failure != null)) {
                report(
                        Rule.ORDER,
                        request + " was overtaken by " + change + " level " + request.level + ", " + request.failure);
            }
        }
    }

    private void judgeElections() {
        List<Long> unprovoked = termStartsNanos.stream()
                .filter(nanos -> cluster.requests.stream()
                        .noneMatch(request -> request.group == MAIN_GROUP
                                && Math.min(nanos, request.endedNanos) - request.sentNanos >= SUFFERING_NANOS))
                .toList();
        if (unprovoked.size() > askedElections()) {
            report(Rule.ELECTIONS, "terms began at " + unprovoked + " ns, before any client had waited for long");
        } else if (termStartsNanos.size() > askedElections() + 1 + electionsAfterStalls()) {
            report(Rule.ELECTIONS, "the leadership kept moving, at " + termStartsNanos + " ns");
        }
    }

    /** Counts the commands that outlast {@code silenceThreshold} by their own cost, and then see exactly one new term. */
    private long electionsAfterStalls() {
        long silenceNanos = cluster.config.silenceThreshold().toNanos();
        return cluster.requests.stream()
                .filter(request -> request.group == MAIN_GROUP && request.costNanos > silenceNanos)
                .map(request -> termStartsNanos.stream()
                        .filter(nanos -> nanos >= request.sentNanos + silenceNanos && nanos <= request.endedNanos)
                        .toList())
                .filter(terms -> terms.size() == 1)
                .distinct()
                .count();
    }

    private static String against(long nanos, long plainNanos) {
        return nanos / MILLI + " ms, against the plain queue's " + plainNanos / MILLI;
    }

    private void report(Rule rule, String violation) {
        violations.putIfAbsent(rule, violation);
    }
}
