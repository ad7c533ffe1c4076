package io.balsa.raft.testkit.plan;

import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.draws.Draws;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The options of a run, drawn from its seed. This is swarm testing: each run enables only some kinds of faults, at its
 * own rates, so that rare combinations dominate some runs.
 *
 * @param seed the source of all random choices
 * @param initialMembership the initial membership, with servers numbered from 1
 * @param config the configuration of every node
 * @param faults the enabled faults
 * @param networkProfile the network's behaviour during the chaos phase
 * @param timing the rates of faults and requests
 * @param driftPpm the maximum drift of a server's clock, in parts per million
 * @param sizes the sizes of stored files
 * @param operatorProfile the operator's actions and the spare servers
 * @param traits the optional features in use
 */
public record Plan(
        long seed,
        Membership initialMembership,
        RaftConfig config,
        Set<Fault> faults,
        NetworkProfile networkProfile,
        RunTiming timing,
        int driftPpm,
        Sizes sizes,
        OperatorProfile operatorProfile,
        Set<Trait> traits) {

    /**
     * The sizes of stored files.
     *
     * @param segmentBytes the size of a log segment
     * @param paddingBytes the bytes added to each snapshot of the register workload, so that it spans many chunks
     */
    public record Sizes(int segmentBytes, int paddingBytes) {}

    /** The memory budget of every simulated node. It is fixed at the value for a large heap, whatever this JVM's heap size. */
    public static final long MEMORY_BUDGET = 336L << 20;

    private static final long SECOND = 1_000_000_000L;
    private static final Set<Fault> MILD_FAULTS =
            EnumSet.of(Fault.CRASH, Fault.RESTART, Fault.FALSE_ALARM, Fault.FALSE_DEATH);
    private static final Set<Fault> POLICY_FAULTS = EnumSet.of(
            Fault.PAUSE,
            Fault.ISOLATION,
            Fault.DEAFNESS,
            Fault.SPLIT,
            Fault.ONE_WAY_SPLIT,
            Fault.ABSENCES,
            Fault.BLACKOUT,
            Fault.WIPE,
            Fault.WIPE_AND_ABANDON,
            Fault.LOSS);
    private static final Set<ActionKind> POLICY_ACTIONS = EnumSet.of(
            ActionKind.PAUSE_POLICY, ActionKind.ADD_ABSENT_VOTER, ActionKind.EVICT, ActionKind.EVICT_AND_RESTART);
    private static final Set<Fault> WITNESS_FAULTS =
            EnumSet.of(Fault.CRASH, Fault.POWER_CUT, Fault.DISK_FULL, Fault.WIPE, Fault.ISOLATION);
    private static final Set<ActionKind> WITNESS_ACTIONS =
            EnumSet.of(ActionKind.ADD_LEARNER, ActionKind.PROMOTE, ActionKind.REPLACE, ActionKind.SEVERAL);
    private static final int TIMED_ONE_IN = 7;
    private static final int TIMED_REMAINDER = 3;
    private static final int MAX_DRIFT_PPM = 50_000;
    private static final int MAX_DRIFT_PPM_WITH_LEASES = 40_000;

    /** Puts the faults in enum order, because the schedule is drawn from this set. */
    public Plan {
        faults = Collections.unmodifiableSet(new TreeSet<>(faults));
        traits = Collections.unmodifiableSet(new TreeSet<>(traits));
    }

    /** The options that this seed draws. */
    public static Plan of(long seed) {
        Plan plan = drawForSweep(seed, traits(seed));
        Set<Trait> traits = new TreeSet<>(plan.traits);
        if (isTimed(seed)) {
            traits.add(Trait.TIMED);
        }
        traits.addAll(subset(
                EnumSet.of(Trait.MIXED_BUILDS, Trait.FAILING_COMMANDS),
                traits.isEmpty() ? 0.04 : 0.2,
                Draws.stream(seed, "deployments")));
        return plan.withTraits(traits).withViews(plan.has(Trait.DURABLE) ? 0.4 : 0.08);
    }

    /** Adds views to half of the plans with leases, and to this share of the others. */
    private Plan withViews(double share) {
        Set<Trait> all = new TreeSet<>(traits);
        all.addAll(subset(Set.of(Trait.VIEWS), config.leaseReads() ? 0.5 : share, Draws.stream(seed, "views")));
        return withTraits(all);
    }

    /** The options of this seed's multi-group hosts. Their groups draw the other traits themselves. */
    public static Plan ofHosts(long seed) {
        Set<Trait> traits = subset(Set.of(Trait.OVERLOAD), 0.15, Draws.stream(seed, "overloaded"));
        traits.addAll(subset(Set.of(Trait.THIN_LINKS), 0.15, Draws.stream(seed, "thin links")));
        return drawForSweep(seed, traits).withViews(0.2);
    }

    /**
     * The options of this seed's self-managed cluster: three or five initial members, up to four further servers, and a last server that
     * never starts. The settings, the network and the traits are drawn as for {@link #of}. Faults and admin actions favour the kinds that
     * make the membership policy act.
     */
    public static Plan selfManaged(long seed) {
        Draws draws = Draws.stream(seed, "self-managed");
        Set<Trait> traits = traits(seed);
        Plan plain = drawOptions(seed, traits, config -> {
            config.electionTimeout(Duration.ofMillis(400)).catchUpTimeout(Duration.ofSeconds(4));
            if (draws.nextBoolean()) {
                config.checkQuorum(true).leaseReads(true).maxClockDrift(relativeDriftBound(MAX_DRIFT_PPM));
            }
            if (draws.chance(0.7)) { // so that even a short log takes several messages or a snapshot to copy
                config.pipelining(new PipelineConfig(4, 1 + draws.nextInt(8)))
                        .snapshots(SnapshotConfig.builder()
                                .everyEntries(draws.nextInt(3) * 12L)
                                .trailingEntries(draws.nextInt(2) * 4L)
                                .build());
            }
        });
        Set<Fault> faults = subset(plain.faults, 0.3, draws);
        faults.add(Fault.CRASH);
        faults.addAll(subset(POLICY_FAULTS, 0.5, draws));
        faults.addAll(subset(Set.of(Fault.WIPE_MAJORITY), 0.3, draws));
        Set<ActionKind> actions = subset(plain.operatorProfile.actionKinds(), draws.chance(0.3) ? 0.5 : 0, draws);
        actions.addAll(subset(POLICY_ACTIONS, 0.5, draws));
        actions.addAll(subset(Set.of(ActionKind.TRANSFER), 0.8, draws));
        traits.addAll(isTimed(seed) ? Set.of(Trait.SELF_MANAGED, Trait.TIMED) : Set.of(Trait.SELF_MANAGED));
        RunTiming timing = new RunTiming(
                28 * SECOND + PolicyProfile.of(plain).extraListeningNanos(),
                draws.logUniform(SECOND / 2, 2 * SECOND),
                /* clients= */ 3,
                /* clientPauseNanos= */ SECOND / 3,
                plain.timing.sessionPercent(),
                plain.timing.quietTail(),
                /* checksStability= */ false);
        return plain.with(members(draws.chance(0.7) ? 3 : 5, 0))
                .with(new OperatorProfile(1 + draws.nextInt(5), actions, draws.logUniform(SECOND / 2, 3 * SECOND)))
                .with(faults)
                .with(timing)
                .withTraits(traits)
                .withViews(0);
    }

    /**
     * The options of this seed's cluster with a witness: those of {@link #of} with three or five voters, and with more of the faults and
     * changes that move a witness's floor. The run draws which servers are witnesses.
     */
    public static Plan withWitness(long seed) {
        Plan plain = of(seed);
        Draws draws = Draws.stream(seed, "with a witness");
        Set<Trait> traits = new TreeSet<>(plain.traits);
        traits.add(Trait.WITNESS);
        RunTiming timing = plain.timing;
        Plan plan = plain.withTraits(traits)
                .with(new RunTiming(
                        Math.min(timing.chaosNanos(), 30 * SECOND),
                        timing.faultIntervalNanos(),
                        timing.clients(),
                        timing.clientPauseNanos(),
                        timing.sessionPercent(),
                        timing.quietTail(),
                        timing.checksStability() && draws.chance(0.3)));
        Plan sized = plan.with(members(
                draws.chance(0.65) ? 3 : 5, plain.initialMembership.learners().size()));
        if (plain.hasMildFaults()) {
            return sized;
        }
        if (plain.operatorProfile.equals(OperatorProfile.NONE)) {
            return plan.with(members(5, 0)); // as figure 3.7 needs
        }
        Set<Fault> faults = subset(WITNESS_FAULTS, 0.4, draws);
        faults.addAll(subset(Set.of(Fault.STALL), 0.3, Draws.stream(seed, "hung disks")));
        faults.addAll(plain.faults);
        Set<ActionKind> actions = subset(WITNESS_ACTIONS, 0.5, draws);
        actions.addAll(plain.operatorProfile.actionKinds());
        return sized.with(faults)
                .with(new OperatorProfile(1 + draws.nextInt(3), actions, plain.operatorProfile.actionIntervalNanos()));
    }

    /**
     * The options of a scenario with three initial voters and a fourth server. It has no scheduled faults, and its network loses few
     * messages and delays none for long.
     */
    public static Plan scripted(long seed, Consumer<RaftConfig.Builder> adjustment) {
        Draws draws = Draws.stream(seed, "scripted");
        NetworkProfile network = new NetworkProfile(
                /* minDelayNanos= */ 100_000,
                /* maxDelayNanos= */ 20_000_000,
                draws.nextBoolean(),
                draws.nextInt(2) * 0.05,
                /* duplication= */ 0.02,
                /* lateness= */ 0,
                /* staleness= */ 0);
        RaftConfig.Builder config = RaftConfig.builder()
                .memoryBudget(MEMORY_BUDGET)
                .preVote(draws.chance(0.7))
                .catchUpTimeout(Duration.ofSeconds(3))
                .pipelining(new PipelineConfig(4, 1 + draws.nextInt(8)))
                .snapshots(SnapshotConfig.builder()
                        .everyEntries(draws.nextInt(2) * 3L)
                        .trailingEntries(0)
                        .build());
        adjustment.accept(config);
        RunTiming timing = new RunTiming(
                /* chaosNanos= */ 20 * SECOND,
                /* faultIntervalNanos= */ 2 * SECOND,
                /* clients= */ 2,
                /* clientPauseNanos= */ SECOND / 2,
                /* sessionPercent= */ 0,
                /* quietTail= */ false,
                /* checksStability= */ false);
        Set<Trait> traits = traits(seed);
        traits.retainAll(EnumSet.of(Trait.DURABLE, Trait.FILE_SNAPSHOTS, Trait.BATCH_APPLY));
        traits.add(Trait.SCRIPTED);
        return new Plan(
                seed,
                members(3, 0),
                config.build(),
                Set.of(),
                network,
                timing,
                draws.nextInt(2) * 20_000,
                new Sizes(4 << 10, 0),
                new OperatorProfile(1, Set.of(), SECOND),
                traits);
    }

    /** Returns a copy with the faults of this seed, except those that destroy stored data or hold messages back for long. */
    public Plan withTransientFaults() {
        Set<Fault> others = new TreeSet<>(of(seed).faults);
        others.removeAll(EnumSet.of(Fault.BIT_ROT, Fault.WIPE, Fault.CLOG));
        return with(others);
    }

    private static <E extends Enum<E>> Set<E> subset(Set<E> all, double probability, Draws draws) {
        Set<E> subset = new TreeSet<>(all);
        subset.removeIf(_ -> !draws.chance(probability));
        return subset;
    }

    /** Whether this seed runs timed state machines. That is not drawn, so that a sweep can step through such seeds. */
    public static boolean isTimed(long seed) {
        return timedSeed(seed, 0) == seed;
    }

    /** The timed seed with this number, counted from 0, among the seeds that start at {@code from}. */
    public static long timedSeed(long from, long number) {
        return from + Math.floorMod(TIMED_REMAINDER - from, TIMED_ONE_IN) + number * TIMED_ONE_IN;
    }

    /** The options that this seed draws, without any optional feature ({@link Trait}). */
    public static Plan basic(long seed) {
        return draw(seed, Set.of(), _ -> {});
    }

    private static Plan drawForSweep(long seed, Set<Trait> traits) {
        if (!OversizeProfile.isUsedBy(seed)) {
            return draw(seed, traits, _ -> {});
        }
        Plan plan = draw(seed, traits, config -> OversizeProfile.scaleDown(config, seed));
        Set<Trait> allTraits = new TreeSet<>(plan.traits);
        allTraits.add(Trait.OVERSIZED);
        Set<Fault> allFaults = new TreeSet<>(plan.faults);
        if (!plan.hasMildFaults()
                && Draws.stream(seed, "oversized on full disks").chance(0.4)) {
            allFaults.add(Fault.DISK_FULL);
        }
        return plan.withTraits(allTraits)
                .with(allFaults)
                .with(new Sizes(OversizeProfile.SEGMENT_BYTES, plan.sizes.paddingBytes));
    }

    private static Plan draw(long seed, Set<Trait> traits, Consumer<RaftConfig.Builder> adjustment) {
        Plan plan = drawOptions(seed, traits, adjustment);
        Draws profile = Draws.stream(seed, "profile");
        return profile.chance(0.08)
                ? plan.withLeaderChurn(adjustment)
                : profile.chance(0.06)
                        ? plan.withMildFaults()
                        : plan.withTraits(traits).withDatabaseStress();
    }

    /**
     * Makes sessions and log repairs more likely in a run with a database, because these two complicate the database's
     * recovery the most.
     */
    private Plan withDatabaseStress() {
        if (!has(Trait.DURABLE)) {
            return this;
        }
        Draws draws = Draws.stream(seed, "databases");
        Set<Fault> withExtraFault = new TreeSet<>(faults);
        withExtraFault.add(draws.nextBoolean() ? Fault.BIT_ROT : Fault.CRASH);
        return with(withExtraFault).with(draws.nextBoolean() ? timing.withSessions(50) : timing);
    }

    private static Set<Trait> traits(long seed) {
        Draws draws = Draws.stream(seed, "seed kind");
        Set<Trait> traits = EnumSet.noneOf(Trait.class);
        if (draws.chance(0.2)) {
            for (Trait trait : Trait.values()) {
                if (trait.isDrawn() && draws.chance(trait == Trait.DURABLE ? 0.75 : 0.5)) {
                    traits.add(trait);
                }
            }
        } else if (draws.chance(0.1)) {
            traits.add(Trait.WATCHES);
        }
        if (Draws.stream(seed, "overloaded").chance(traits.isEmpty() ? 0.05 : 0.15)) {
            traits.add(Trait.OVERLOAD);
        }
        if (Draws.stream(seed, "thin links").chance(traits.isEmpty() ? 0.08 : 0.15)) {
            traits.add(Trait.THIN_LINKS);
        }
        return traits;
    }

    /** Returns a copy whose faults are so mild that the cluster must keep making progress; see {@link #hasMildFaults}. */
    private Plan withMildFaults() {
        NetworkProfile mild = new NetworkProfile(
                /* minDelayNanos= */ 20_000,
                /* maxDelayNanos= */ 5_000_000,
                networkProfile.inOrder(),
                Math.min(networkProfile.loss(), 0.05),
                /* duplication= */ 0,
                /* lateness= */ 0,
                /* staleness= */ 0);
        RunTiming longer = new RunTiming(
                100 * SECOND,
                2 * SECOND,
                4,
                SECOND / 5,
                timing.sessionPercent(),
                /* quietTail= */ false,
                /* checksStability= */ false);
        Set<Fault> mildFaults = EnumSet.copyOf(MILD_FAULTS);
        if (!faults.contains(Fault.FALSE_DEATH)) {
            mildFaults.remove(Fault.FALSE_DEATH);
        }
        return with(members(3 + 2 * (int) (seed & 1), 0))
                .with(mildFaults)
                .with(mild)
                .with(longer);
    }

    /** Whether at most a minority is down and at most one message in twenty is lost, so that progress must continue. */
    public boolean hasMildFaults() {
        return !has(Trait.SELF_MANAGED)
                && !has(Trait.THIN_LINKS)
                && networkProfile.loss() <= 0.05
                && networkProfile.lateness() == 0
                && !timing.quietTail()
                && MILD_FAULTS.containsAll(faults);
    }

    /**
     * Returns a copy that makes figure 3.7 of the dissertation likely: leaders fail in quick succession, and entries
     * are sent one at a time.
     */
    private Plan withLeaderChurn(Consumer<RaftConfig.Builder> adjustment) {
        SnapshotConfig noSnapshots =
                SnapshotConfig.builder().everyEntries(0).everyBytes(0).build();
        RaftConfig.Builder oneByOne = config(/* tinyLimits= */ true)
                .pipelining(window(1))
                .preVote(false)
                .snapshots(noSnapshots);
        adjustment.accept(oneByOne);
        double lateProbability = (seed & 1) * 0.05; // a late message can outlast its receiver's leadership
        NetworkProfile slow = new NetworkProfile(
                /* minDelayNanos= */ 500_000,
                /* maxDelayNanos= */ 8_000_000,
                /* inOrder= */ true,
                /* loss= */ 0,
                /* duplication= */ 0,
                lateProbability,
                lateProbability);
        RunTiming longer = new RunTiming(
                /* chaosNanos= */ 60 * SECOND,
                /* faultIntervalNanos= */ 8 * SECOND,
                /* clients= */ 4,
                SECOND / 30,
                /* sessionPercent= */ 0,
                /* quietTail= */ false,
                /* checksStability= */ false);
        return new Plan(
                seed,
                members(5, 0),
                oneByOne.build(),
                EnumSet.of(Fault.HUNT, Fault.FIGURE_8),
                slow,
                longer,
                driftPpm,
                new Sizes(sizes.segmentBytes, 0),
                OperatorProfile.NONE,
                Set.of());
    }

    private static Plan drawOptions(long seed, Set<Trait> traits, Consumer<RaftConfig.Builder> adjustment) {
        Draws options = Draws.stream(seed, "options");
        // A stream's name is only a salt. Renaming it would change every recorded seed.
        Draws maintenance = Draws.stream(seed, "upkeep");
        Membership initialMembership = initialMembership(options);
        RaftConfig.Builder config = config(options);
        Set<Fault> faults = faults(options);
        if (Draws.stream(seed, "false deaths").chance(0.4)) {
            faults.add(Fault.FALSE_DEATH);
        }
        NetworkProfile networkProfile = networkProfile(options);
        RunTiming timing = timing(options);
        int driftPpm = options.chance(0.3) ? (int) options.logUniform(1_000, MAX_DRIFT_PPM) : 100;
        int segmentBytes = options.chance(0.5) ? 4 << 10 : 64 << 10;
        if (maintenance.chance(0.35)) {
            driftPpm = Math.min(driftPpm, MAX_DRIFT_PPM_WITH_LEASES);
            config.checkQuorum(true).leaseReads(true).maxClockDrift(relativeDriftBound(driftPpm));
        }
        config.snapshots(snapshots(maintenance))
                .maxSyncDelay(maintenance.chance(0.2) ? Duration.ofSeconds(1) : Duration.ofSeconds(5))
                .catchUpTimeout(Duration.ofNanos(maintenance.logUniform(SECOND / 2, 10 * SECOND)));
        OperatorProfile operatorProfile =
                operatorProfile(maintenance, initialMembership.voters().size());
        Draws sessions = Draws.stream(seed, "sessions");
        if (sessions.chance(0.35)) {
            timing = timing.withSessions((int) sessions.logUniform(20, 100));
        }
        Draws features = Draws.stream(seed, "beside Raft");
        adjustment.accept(withFeatures(config, features, seed));
        if (traits.contains(Trait.OVERLOAD) && features.nextBoolean()) {
            config.maxQueueDelay(config.build()
                    .electionTimeout()
                    .multipliedBy(features.between(2, 15))
                    .dividedBy(10));
        }
        int padding = maintenance.chance(0.3) ? 0 : (int) maintenance.logUniform(1 << 10, 16 << 10);
        return new Plan(
                seed,
                initialMembership,
                config.build(),
                faults,
                networkProfile,
                timing,
                driftPpm,
                new Sizes(segmentBytes, padding),
                operatorProfile,
                Set.of());
    }

    /** A tight bound on the relative drift of two clocks that each drift by up to {@code driftPpm}. */
    private static double relativeDriftBound(int driftPpm) {
        return (1 + 21L * driftPpm / 10_000) / 1000.0;
    }

    private static RaftConfig.Builder withFeatures(RaftConfig.Builder config, Draws features, long seed) {
        return config.forwardProposals(features.chance(0.3))
                .divergenceInterval(features.chance(0.2) ? 0 : (int) features.logUniform(4, 200))
                .transferToPreferred(Draws.stream(seed, "preferred leader").chance(0.2));
    }

    private static SnapshotConfig snapshots(Draws options) {
        return SnapshotConfig.builder()
                .everyEntries(options.chance(0.2) ? 0 : options.logUniform(5, 300))
                .everyBytes(0)
                .trailingEntries(options.chance(0.3) ? 0 : options.logUniform(1, 50))
                .chunkBytes(options.chance(0.7) ? 1 << 10 : 1 << 20)
                .bytesPerSecond(options.chance(0.15) ? options.logUniform(8 << 10, 256 << 10) : 0)
                .compress(options.chance(0.2))
                .build();
    }

    private static OperatorProfile operatorProfile(Draws options, int voters) {
        int spares = voters <= 2 ? 1 + options.nextInt(3) : options.nextInt(4);
        if (options.chance(0.1)) {
            return new OperatorProfile(spares, Set.of(), SECOND);
        }
        EnumSet<ActionKind> kinds = EnumSet.noneOf(ActionKind.class);
        double probability = options.logUniform(20, 100) / 100.0;
        for (ActionKind kind : ActionKind.values()) {
            if (!kind.needsPolicy() && options.chance(probability)) {
                kinds.add(kind);
            }
        }
        return new OperatorProfile(spares, kinds, options.logUniform(SECOND / 4, 3 * SECOND));
    }

    /** The {@link #basic} plan with this many voters, and no learners or spare servers. */
    public static Plan of(long seed, int servers) {
        Plan plan = basic(seed);
        return plan.with(members(servers, 0))
                .with(new OperatorProfile(
                        0, plan.operatorProfile.actionKinds(), plan.operatorProfile.actionIntervalNanos()));
    }

    /** Returns a copy with this initial membership. */
    public Plan with(Membership servers) {
        return new Plan(
                seed, servers, config, faults, networkProfile, timing, driftPpm, sizes, operatorProfile, traits);
    }

    /** Returns a copy with these faults. */
    public Plan with(Set<Fault> others) {
        return new Plan(
                seed,
                initialMembership,
                config,
                others,
                networkProfile,
                timing,
                driftPpm,
                sizes,
                operatorProfile,
                traits);
    }

    /** Returns a copy with this network profile. */
    public Plan with(NetworkProfile other) {
        return new Plan(
                seed, initialMembership, config, faults, other, timing, driftPpm, sizes, operatorProfile, traits);
    }

    /** Returns a copy with these durations and rates. */
    public Plan with(RunTiming other) {
        return new Plan(
                seed,
                initialMembership,
                config,
                faults,
                networkProfile,
                other,
                driftPpm,
                sizes,
                operatorProfile,
                traits);
    }

    /** Returns a copy with this operator profile. */
    public Plan with(OperatorProfile other) {
        return new Plan(
                seed, initialMembership, config, faults, networkProfile, timing, driftPpm, sizes, other, traits);
    }

    /** Returns a copy with these sizes. */
    public Plan with(Sizes other) {
        return new Plan(
                seed,
                initialMembership,
                config,
                faults,
                networkProfile,
                timing,
                driftPpm,
                other,
                operatorProfile,
                traits);
    }

    /** Returns a copy with these traits. */
    public Plan withTraits(Set<Trait> others) {
        return new Plan(
                seed,
                initialMembership,
                config,
                faults,
                networkProfile,
                timing,
                driftPpm,
                sizes,
                operatorProfile,
                others);
    }

    /** Whether the run uses this feature. */
    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** The number of servers: the initial members and the spare servers. */
    public int size() {
        return initialMembership.members().size() + operatorProfile.spares();
    }

    /** The longest election timeout, in nanoseconds: the unit in which liveness is measured. */
    public long electionTimeoutMaxNanos() {
        return 2 * config.electionTimeout().toNanos();
    }

    /** A membership with this many voters and learners, numbered from 1. */
    public static Membership members(int voters, int learners) {
        if (voters < 0 || learners < 0 || voters > Membership.MAX_MEMBERS - learners) {
            throw new IllegalArgumentException(
                    "a membership cannot have " + voters + " voters and " + learners + " learners");
        }
        SortedMap<NodeId, Member> members = new TreeMap<>();
        TreeSet<NodeId> voting = new TreeSet<>();
        TreeSet<NodeId> learning = new TreeSet<>();
        for (int id = 1; id <= voters + learners; id++) {
            Member member = member(id);
            members.put(member.id(), member);
            (id <= voters ? voting : learning).add(member.id());
        }
        return new Membership(members, voting, new TreeSet<>(), learning);
    }

    /** A server at its usual address. */
    public static Member member(int id) {
        return Member.of(id, "simulated:" + id);
    }

    /** The members that a joining node is told to contact: the other voters, with only their ids and addresses. */
    public static Membership joinContactsOf(Membership membership, NodeId joining) {
        List<Member> joinContacts = membership.voters().stream()
                .filter(id -> !id.equals(joining))
                .map(id -> new Member(id, membership.member(id).orElseThrow().address()))
                .toList();
        return Membership.ofVoters(joinContacts);
    }

    private static Membership initialMembership(Draws options) {
        if (options.chance(0.1)) {
            return members(1 + options.nextInt(2), 0);
        }
        int voters = options.chance(0.1) ? 4 : 3 + 2 * options.nextInt(2);
        return members(voters, options.chance(0.1) ? 1 : 0);
    }

    private static RaftConfig.Builder config(Draws options) {
        boolean tinyLimits = options.chance(0.3);
        return config(tinyLimits)
                .preVote(!options.chance(0.2)) // PreVote hides some election bugs
                .checkQuorum(!options.chance(0.15))
                .pipelining(window(tinyLimits && options.nextBoolean() ? 1 + options.nextInt(3) : 256));
    }

    private static PipelineConfig window(int messages) {
        return new PipelineConfig(messages, PipelineConfig.defaults().maxEntries());
    }

    private static RaftConfig.Builder config(boolean tinyLimits) {
        return RaftConfig.builder()
                .maxBatchBytes(tinyLimits ? 1 << 10 : 1 << 20)
                .maxInflightBytes(tinyLimits ? 1 << 15 : 16 << 20)
                .logCacheBytes(tinyLimits ? 1 << 11 : 16 << 20)
                .maxCommandBytes(1 << 10)
                .maxPendingReads(tinyLimits ? 16 : 1 << 16)
                .maxPendingBytes(tinyLimits ? 1 << 12 : 64 << 20)
                .maxInboxBytes(64 << 20)
                .memoryBudget(MEMORY_BUDGET); // fixed, so that a run does not depend on the heap size
    }

    private static Set<Fault> faults(Draws options) {
        EnumSet<Fault> faults = EnumSet.noneOf(Fault.class);
        double probability =
                options.logUniform(5, 70) / 100.0; // the fewer kinds a run enables, the more often each occurs
        List<Fault> all = new ArrayList<>(List.of(Fault.values()));
        all.remove(Fault.FALSE_DEATH); // drawn separately
        all.removeIf(Fault::needsPolicy);
        for (Fault fault : all) {
            if (options.chance(probability)) {
                faults.add(fault);
            }
        }
        if (faults.isEmpty()) {
            faults.add(all.get(options.nextInt(all.size())));
        }
        if (options.chance(0.1)) {
            faults.removeIf(Fault::isNetworkFault);
        }
        if (options.chance(0.1)) {
            faults.removeIf(Fault::isCrash);
        }
        return faults;
    }

    private static NetworkProfile networkProfile(Draws options) {
        if (options.chance(0.15)) {
            return NetworkProfile.RELIABLE;
        }
        boolean slow = options.chance(0.12); // so that replies often arrive in a later term
        return new NetworkProfile(
                options.logUniform(10_000, 1_000_000),
                slow ? options.logUniform(SECOND / 10, SECOND) : options.logUniform(1_000_000, 50_000_000),
                options.nextBoolean(),
                options.nextBoolean() ? options.logUniform(1, 200) / 1000.0 : 0,
                options.nextBoolean() ? options.logUniform(5, 300) / 1000.0 : 0,
                options.nextBoolean() ? options.logUniform(1, 50) / 1000.0 : 0,
                options.nextBoolean() ? options.logUniform(1, 50) / 10_000.0 : 0);
    }

    private static RunTiming timing(Draws options) {
        return new RunTiming(
                options.between(15, 30) * SECOND,
                options.logUniform(SECOND / 5, 4 * SECOND),
                4,
                options.logUniform(SECOND / 20, SECOND / 6),
                0,
                options.chance(0.2),
                options.chance(0.25));
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%d voters%s, preVote %s, checkQuorum %s%s, batches of %d B and %d in flight, segments of %d B; %s, with %d B of padding; %s; faults %s; network: %s; chaos of %d s, a fault every %.1f s%s, %d %% of the commands in sessions; clocks off by %d ppm%s",
                initialMembership.voters().size(),
                initialMembership.learners().isEmpty() ? "" : " and a learner",
                config.preVote() ? "on" : "off",
                config.checkQuorum() ? "on" : "off",
                config.leaseReads() ? ", leases with clocks up to " + config.maxClockDrift() + " apart" : "",
                config.maxBatchBytes(),
                config.pipelining().maxMessages(),
                sizes.segmentBytes,
                describe(config),
                sizes.paddingBytes,
                operatorProfile,
                faults,
                networkProfile,
                timing.chaosNanos() / SECOND,
                timing.faultIntervalNanos() / 1e9,
                timing.quietTail() ? ", with a quiet tail" : "",
                timing.sessionPercent(),
                driftPpm,
                (traits.isEmpty() ? "" : "; " + traits)
                        + (has(Trait.SELF_MANAGED) ? "; " + PolicyProfile.of(this) : ""));
    }

    private static String describe(RaftConfig config) {
        SnapshotConfig snapshots = config.snapshots();
        return String.format(
                Locale.ROOT,
                "snapshots %s, %d entries kept, chunks of %d B%s%s; syncs of %.1f s, %.1f s to catch up; %s%sresults compared every %d entries",
                snapshots.everyEntries() == 0 ? "on demand" : "every " + snapshots.everyEntries() + " entries",
                snapshots.trailingEntries(),
                snapshots.chunkBytes(),
                snapshots.bytesPerSecond() == 0 ? "" : ", " + snapshots.bytesPerSecond() + " B/s",
                snapshots.compress() ? ", compressed" : "",
                config.maxSyncDelay().toNanos() / 1e9,
                config.catchUpTimeout().toNanos() / 1e9,
                (config.forwardProposals() ? "proposals forwarded, " : "")
                        + (config.transferToPreferred() ? "a preferred leader, " : ""),
                config.maxQueueDelay().isZero()
                        ? ""
                        : "commands wait up to " + config.maxQueueDelay().toMillis() + " ms, ",
                config.divergenceInterval());
    }
}
