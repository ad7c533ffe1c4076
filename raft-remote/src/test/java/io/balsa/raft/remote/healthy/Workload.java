package io.balsa.raft.remote.healthy;

import io.balsa.raft.testkit.draws.Draws;
import java.util.List;
import java.util.Optional;

/**
 * What a seed asks of a healthy cluster. Unless the callers have deadlines or the commits are slow, the work that is outstanding at any time
 * takes a plain queue well under a remote client's timeout.
 *
 * @param commandNanos the cost of an ordinary command
 * @param commitNanos the highest fixed cost of a transaction or batch
 * @param queryNanos the cost of the queries that two readers repeat; 0 if there are no readers
 * @param slowGroups how many other groups of the hosts run one command of {@code slowNanos} after another
 * @param clients the number of remote clients that the callers share, if they are remote
 * @param slowCommits replaces {@code commit} and {@code commitNanos}
 */
record Workload(
        long seed,
        boolean hosted,
        Engine engine,
        Cost cost,
        long commandNanos,
        Commit commit,
        long commitNanos,
        long queryNanos,
        int slowGroups,
        long slowNanos,
        Callers callers,
        Route route,
        int clients,
        Administration administration,
        long durationNanos,
        Optional<SlowCommits> slowCommits) {

    static final long MILLI = 1_000_000;
    static final long SECOND = 1000 * MILLI;

    /** The default of a host with up to eight processors. */
    static final int APPLY_THREADS = 4;

    /** Bounds the time that a run takes to simulate. */
    static final int MAX_COMMANDS = 3000;

    /** When callers with deadlines give up. The manual advises a third of that for {@code maxQueueDelay}. */
    static final long DEADLINE_NANOS = 3 * SECOND;

    private static final int SLOW_COMMITS_INTERVAL = 11;
    private static final int BURST_FACTOR = 100;
    private static final int LEADER_FACTOR = 3;
    private static final long MAX_OUTSTANDING_NANOS = 10 * SECOND;

    enum Engine {
        PLAIN,
        /** Pays its fixed cost inside {@code applyAll}. */
        BATCH,
        DATABASE
    }

    enum Cost {
        CONSTANT,
        RARE_LONG,
        CHEAP_THEN_EXPENSIVE,
        HIGHER_ON_LEADER
    }

    enum Commit {
        EVEN,
        UNEVEN,
        /** A twentieth of the cost for the first quarter of the run, as before a backup. */
        SLOWS_DOWN
    }

    enum Callers {
        BULK_LOAD,
        WAITING,
        INDEPENDENT,
        /** They share one session, arrive at twice the capacity, and give up at a deadline. The nodes have {@code maxQueueDelay}. */
        WITH_DEADLINES,
        /** They arrive at the rate of the {@link SlowCommits}. */
        STEADY
    }

    enum Route {
        LOCAL,
        FORWARDED,
        REMOTE,
        /** Remote, to nodes that forward. */
        REMOTE_FORWARDED;

        boolean isRemote() {
            return this == REMOTE || this == REMOTE_FORWARDED;
        }

        boolean forwards() {
            return this == FORWARDED || this == REMOTE_FORWARDED;
        }
    }

    enum Administration {
        NONE,
        SNAPSHOT,
        ACTIVATION,
        ADD_VOTER,
        REPLACE_FOLLOWER,
        REMOVE_LEADER
    }

    static Workload of(long seed) {
        Draws draws = Draws.stream(seed, "workload");
        boolean hosted = draws.chance(0.4);
        if (Draws.stream(seed, "session").chance(0.05)) {
            return withDeadlines(seed, hosted, draws);
        }
        if (seed % SLOW_COMMITS_INTERVAL == 0) {
            return of(seed, hosted, draws.nextBoolean() ? Route.LOCAL : Route.FORWARDED, SlowCommits.of(draws));
        }
        boolean imports = isImport(seed);
        Route route = pick(draws, imports ? new Route[] {Route.LOCAL, Route.FORWARDED} : Route.values());
        // The commands of a remote client belong to a session, and so never reach applyAll.
        Engine[] engines = route.isRemote() ? new Engine[] {Engine.PLAIN, Engine.DATABASE} : Engine.values();
        Engine engine = imports ? Engine.DATABASE : pick(draws, engines);
        return new Workload(
                seed,
                hosted,
                engine,
                imports ? Cost.CONSTANT : pick(draws, Cost.values()),
                imports ? draws.logUniform(2 * MILLI, 10 * MILLI) : draws.logUniform(MILLI / 20, 60 * MILLI),
                pick(draws, Commit.values()),
                engine == Engine.PLAIN ? 0 : draws.logUniform(5 * MILLI, 500 * MILLI),
                draws.chance(0.25) ? draws.between(100 * MILLI, 1200 * MILLI) : 0,
                hosted && draws.chance(0.6) ? (int) draws.between(APPLY_THREADS + 1, 3 * APPLY_THREADS) : 0,
                draws.between(50 * MILLI, 300 * MILLI),
                imports
                        ? Callers.BULK_LOAD
                        : pick(draws, new Callers[] {Callers.BULK_LOAD, Callers.WAITING, Callers.INDEPENDENT}),
                route,
                draws.nextBoolean() ? Integer.MAX_VALUE : (int) draws.logUniform(1, 10),
                pick(draws, Administration.values()),
                draws.between(8 * SECOND, 20 * SECOND),
                Optional.empty());
    }

    /** A bulk load of equal commands with growing commits would otherwise be too rare. */
    private static boolean isImport(long seed) {
        return Draws.stream(seed, "import").chance(0.05);
    }

    /** The costs are even, so that the capacity is known. More callers arrive within a deadline than a session's window holds. */
    private static Workload withDeadlines(long seed, boolean hosted, Draws draws) {
        Engine engine = draws.nextBoolean() ? Engine.PLAIN : Engine.DATABASE;
        return new Workload(
                seed,
                hosted,
                engine,
                Cost.CONSTANT,
                draws.logUniform(MILLI / 2, 4 * MILLI),
                Commit.EVEN,
                engine == Engine.PLAIN ? 0 : draws.logUniform(MILLI, 5 * MILLI),
                /* queryNanos= */ 0,
                /* slowGroups= */ 0,
                /* slowNanos= */ 0,
                Callers.WITH_DEADLINES,
                draws.nextBoolean() ? Route.LOCAL : Route.FORWARDED,
                /* clients= */ 0,
                pick(draws, new Administration[] {Administration.NONE, Administration.SNAPSHOT}),
                16 * SECOND,
                Optional.empty());
    }

    static Workload of(long seed, boolean hosted, Route route, SlowCommits commits) {
        return new Workload(
                seed,
                hosted,
                Engine.DATABASE,
                Cost.CONSTANT,
                /* commandNanos= */ 1000,
                Commit.EVEN,
                /* commitNanos= */ 0,
                /* queryNanos= */ 0,
                /* slowGroups= */ 0,
                /* slowNanos= */ 0,
                commits.shape() == SlowCommits.Shape.IMPORT ? Callers.BULK_LOAD : Callers.STEADY,
                route,
                /* clients= */ 0,
                Administration.NONE,
                commits.durationNanos(),
                Optional.of(commits));
    }

    private static <T> T pick(Draws draws, T[] choices) {
        return List.of(choices).get(draws.nextInt(choices.length));
    }

    /** What the n-th of about this many commands costs a follower. */
    long nanosOf(int number, int commands) {
        Draws draws = Draws.of(seed, 1, 0, number);
        return switch (cost) {
            case CONSTANT -> commandNanos;
            case RARE_LONG ->
                draws.chance(2.0 / (commands + 10)) ? draws.logUniform(SECOND / 5, 7 * SECOND) : commandNanos;
            case CHEAP_THEN_EXPENSIVE -> number < commands / 2 ? commandNanos / BURST_FACTOR : commandNanos;
            case HIGHER_ON_LEADER -> commandNanos / LEADER_FACTOR;
        };
    }

    /** Whether the hosts act as if hundreds of other groups were awake, so that their leaders skip heartbeats. */
    boolean isCrowded() {
        return Draws.stream(seed, "crowd").nextBoolean();
    }

    /**
     * Whether the database does nearly all the work of its ordinary commands in their commit, as when it writes large rows. A burst that
     * follows cheap commands, such as those that open the clients' sessions, would become one call that outlasts {@code silenceThreshold}.
     */
    boolean hasGrowingCommits() {
        boolean hasLongBurst = cost == Cost.CHEAP_THEN_EXPENSIVE || (route.isRemote() && commandNanos > 4 * MILLI);
        return engine == Engine.DATABASE
                && slowCommits.isEmpty()
                && !hasLongBurst
                && (isImport(seed) || Draws.stream(seed, "growing commits").chance(0.4));
    }

    boolean refusesLate() {
        return callers == Callers.WITH_DEADLINES
                || slowCommits.filter(SlowCommits::refusesLate).isPresent();
    }

    int leaderFactor() {
        return cost == Cost.HIGHER_ON_LEADER ? LEADER_FACTOR : 1;
    }

    /** What a commit costs that begins this long after the callers. It is equal on all nodes. */
    long commitNanosAt(long nanos) {
        return switch (commit) {
            case EVEN -> commitNanos;
            case UNEVEN -> Draws.of(seed, 2, 0, nanos / (100 * MILLI)).chance(0.3) ? commitNanos : commitNanos / 10;
            case SLOWS_DOWN -> nanos < durationNanos / 4 ? commitNanos / 20 : commitNanos;
        };
    }

    /** About how long each further command keeps a saturated group busy. */
    long nanosPerCommand() {
        return (long) (commandNanos / share());
    }

    /** About the share of the time that queries and other groups leave to a saturated group's commands. */
    double share() {
        double turnNanos = Math.max(commandNanos, PlainQueue.TURN_NANOS);
        double othersNanos = (double) slowGroups * slowNanos / APPLY_THREADS;
        double roundNanos = slowGroups == 0 ? turnNanos : turnNanos + commitNanos + othersNanos;
        double queriesNanos = queryNanos == 0 ? 0 : slowGroups == 0 ? roundNanos : queryNanos + othersNanos;
        return turnNanos / (roundNanos + queriesNanos);
    }

    /** The most commands that callers may have outstanding. */
    int maxOutstanding() {
        return (int) Math.max(1, Math.min(MAX_COMMANDS, MAX_OUTSTANDING_NANOS / nanosPerCommand()));
    }
}
