package io.balsa.raft.testkit.shrink;

import io.balsa.raft.BatchConfig;
import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.testkit.plan.ActionKind;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.plan.NetworkProfile;
import io.balsa.raft.testkit.plan.OperatorProfile;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.RunTiming;
import io.balsa.raft.testkit.plan.Trait;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A plan's options as the keys and values of a scenario file. A missing option takes a value that injects no faults.
 *
 * <p>The keys cannot be renamed, because stored scenarios use them. Among them, {@code weather} is the network profile,
 * {@code strikeEach} the mean time between faults, {@code acts} the kinds of admin actions and {@code errandEach} the
 * mean time between them. {@code spares} counts the servers that wait to be added, {@code quietTail} idles the clients
 * near the end of the chaos phase, and {@code stability} requires a stable leader afterwards. {@link NetworkProfile}
 * defines {@code lateness} and {@code staleness}.
 */
final class Options {

    private static final String NONE = "none";
    private static final Options DEFAULTS = faultFree(0);

    private final Map<String, String> values; // in the order in which they are written

    private Options(Map<String, String> values) {
        this.values = new LinkedHashMap<>(values);
    }

    /** The options of a fault-free run of this seed with three voters. */
    static Options faultFree(long seed) {
        Map<String, String> values = new LinkedHashMap<>();
        values.put("seed", Long.toString(seed));
        values.put("voters", "3");
        values.put("learners", "0");
        values.put("faults", NONE);
        putConfig(values, defaultConfig());
        putNetworkProfile(values, NetworkProfile.RELIABLE);
        putTiming(
                values,
                new RunTiming(
                        /* chaosNanos= */ 15_000_000_000L,
                        /* faultIntervalNanos= */ 1_000_000_000L,
                        /* clients= */ 4,
                        /* clientPauseNanos= */ 100_000_000L,
                        /* sessionPercent= */ 0,
                        /* quietTail= */ false,
                        /* checksStability= */ false));
        values.put("clocks.driftPpm", "0");
        values.put("segmentBytes", Integer.toString(64 << 10));
        putOperatorProfile(values, OperatorProfile.NONE);
        values.put("padding", "0");
        values.put("traits", NONE);
        return new Options(values);
    }

    static Options of(Plan plan) {
        Options options = faultFree(plan.seed());
        Map<String, String> values = options.values;
        values.put("voters", Integer.toString(plan.initialMembership().voters().size()));
        values.put(
                "learners", Integer.toString(plan.initialMembership().learners().size()));
        values.put("faults", names(plan.faults()));
        putConfig(values, plan.config());
        putNetworkProfile(values, plan.networkProfile());
        putTiming(values, plan.timing());
        values.put("clocks.driftPpm", Integer.toString(plan.driftPpm()));
        values.put("segmentBytes", Integer.toString(plan.sizes().segmentBytes()));
        putOperatorProfile(values, plan.operatorProfile());
        values.put("padding", Integer.toString(plan.sizes().paddingBytes()));
        values.put("traits", names(plan.traits()));
        return options;
    }

    private static String names(Set<? extends Enum<?>> constants) {
        String names = constants.stream().map(Enum::name).collect(Collectors.joining(", "));
        return names.isEmpty() ? NONE : names;
    }

    private static void putOperatorProfile(Map<String, String> values, OperatorProfile operatorProfile) {
        values.put("spares", Integer.toString(operatorProfile.spares()));
        values.put("acts", names(operatorProfile.actionKinds()));
        values.put("errandEach", Seconds.text(operatorProfile.actionIntervalNanos()));
    }

    /** The default node configuration, with the simulation's fixed memory budget. */
    static RaftConfig defaultConfig() {
        return RaftConfig.builder().memoryBudget(Plan.MEMORY_BUDGET).build();
    }

    private static void putConfig(Map<String, String> values, RaftConfig config) {
        values.put("electionTimeout", Seconds.text(config.electionTimeout().toNanos()));
        values.put("heartbeatInterval", Seconds.text(config.heartbeatInterval().toNanos()));
        values.put("preVote", Boolean.toString(config.preVote()));
        values.put("checkQuorum", Boolean.toString(config.checkQuorum()));
        values.put("maxCommandBytes", Integer.toString(config.maxCommandBytes()));
        values.put("maxBatchBytes", Integer.toString(config.maxBatchBytes()));
        values.put("batching.maxCommands", Integer.toString(config.batching().maxCommands()));
        values.put("batching.maxBytes", Integer.toString(config.batching().maxBytes()));
        values.put(
                "batching.maxDelay", Seconds.text(config.batching().maxDelay().toNanos()));
        values.put(
                "pipelining.maxMessages", Integer.toString(config.pipelining().maxMessages()));
        values.put("pipelining.maxEntries", Integer.toString(config.pipelining().maxEntries()));
        values.put("maxInflightBytes", Long.toString(config.maxInflightBytes()));
        values.put("maxPendingBytes", Long.toString(config.maxPendingBytes()));
        values.put("maxQueueDelay", Seconds.text(config.maxQueueDelay().toNanos()));
        values.put("maxPendingReads", Integer.toString(config.maxPendingReads()));
        values.put("maxInboxBytes", Long.toString(config.maxInboxBytes()));
        values.put("logCacheBytes", Long.toString(config.logCacheBytes()));
        values.put("leaseReads", Boolean.toString(config.leaseReads()));
        values.put("maxClockDrift", Double.toString(config.maxClockDrift()));
        values.put("maxSyncDelay", Seconds.text(config.maxSyncDelay().toNanos()));
        values.put("silenceThreshold", Seconds.text(config.silenceThreshold().toNanos()));
        values.put("catchUpTimeout", Seconds.text(config.catchUpTimeout().toNanos()));
        values.put("forwardProposals", Boolean.toString(config.forwardProposals()));
        values.put("transferToPreferred", Boolean.toString(config.transferToPreferred()));
        values.put("divergenceInterval", Integer.toString(config.divergenceInterval()));
        SnapshotConfig snapshots = config.snapshots();
        values.put("snapshots.everyEntries", Long.toString(snapshots.everyEntries()));
        values.put("snapshots.everyBytes", Long.toString(snapshots.everyBytes()));
        values.put("snapshots.trailingEntries", Long.toString(snapshots.trailingEntries()));
        values.put("snapshots.chunkBytes", Integer.toString(snapshots.chunkBytes()));
        values.put("snapshots.bytesPerSecond", Long.toString(snapshots.bytesPerSecond()));
        values.put("snapshots.compress", Boolean.toString(snapshots.compress()));
    }

    private static void putNetworkProfile(Map<String, String> values, NetworkProfile networkProfile) {
        values.put("weather.leastDelay", Seconds.text(networkProfile.minDelayNanos()));
        values.put("weather.mostDelay", Seconds.text(networkProfile.maxDelayNanos()));
        values.put("weather.inOrder", Boolean.toString(networkProfile.inOrder()));
        values.put("weather.loss", Double.toString(networkProfile.loss()));
        values.put("weather.duplication", Double.toString(networkProfile.duplication()));
        values.put("weather.lateness", Double.toString(networkProfile.lateness()));
        values.put("weather.staleness", Double.toString(networkProfile.staleness()));
    }

    private static void putTiming(Map<String, String> values, RunTiming timing) {
        values.put("chaos", Seconds.text(timing.chaosNanos()));
        values.put("strikeEach", Seconds.text(timing.faultIntervalNanos()));
        values.put("clients", Integer.toString(timing.clients()));
        values.put("clientPause", Seconds.text(timing.clientPauseNanos()));
        values.put("sessionPercent", Integer.toString(timing.sessionPercent()));
        values.put("quietTail", Boolean.toString(timing.quietTail()));
        values.put("stability", Boolean.toString(timing.checksStability()));
    }

    /** All options, in the order in which they are written. */
    Map<String, String> values() {
        return Collections.unmodifiableMap(values);
    }

    String get(String key) {
        return values.getOrDefault(key, "");
    }

    /** Returns a copy with this value. */
    Options with(String key, String value) {
        if (!values.containsKey(key)) {
            throw new IllegalArgumentException("option " + key + " is not known; there are " + values.keySet());
        }
        Options other = new Options(values);
        other.values.put(key, value);
        other.validate(key);
        return other;
    }

    /** Validates an option as it is read, so that an error can name its line. */
    private void validate(String key) {
        String value = get(key);
        boolean isFlag = List.of("true", "false").contains(DEFAULTS.get(key));
        if (key.equals("faults")) {
            var _ = faults();
        } else if (key.equals("acts")) {
            var _ = actionKinds();
        } else if (key.equals("traits")) {
            var _ = enumSet(key, Trait.class);
        } else if (isFlag && !List.of("true", "false").contains(value)) {
            throw new IllegalArgumentException("'" + value + "' is neither true nor false");
        } else if (!isFlag) {
            Seconds.requireNumber(value);
        }
    }

    /** Returns a copy with this network profile. */
    Options with(NetworkProfile networkProfile) {
        Options other = new Options(values);
        putNetworkProfile(other.values, networkProfile);
        return other;
    }

    /** Returns a copy with this node configuration. */
    Options with(RaftConfig config) {
        Options other = new Options(values);
        putConfig(other.values, config);
        return other;
    }

    Plan plan() {
        return new Plan(
                longValue("seed"),
                Plan.members(intValue("voters"), intValue("learners")),
                config(),
                faults(),
                networkProfile(),
                timing(),
                intValue("clocks.driftPpm"),
                new Plan.Sizes(intValue("segmentBytes"), intValue("padding")),
                new OperatorProfile(intValue("spares"), actionKinds(), nanos("errandEach")),
                enumSet("traits", Trait.class));
    }

    private RaftConfig config() {
        return RaftConfig.builder()
                .electionTimeout(Duration.ofNanos(nanos("electionTimeout")))
                .heartbeatInterval(Duration.ofNanos(nanos("heartbeatInterval")))
                .preVote(flag("preVote"))
                .checkQuorum(flag("checkQuorum"))
                .maxCommandBytes(intValue("maxCommandBytes"))
                .maxBatchBytes(intValue("maxBatchBytes"))
                .batching(new BatchConfig(
                        intValue("batching.maxCommands"),
                        intValue("batching.maxBytes"),
                        Duration.ofNanos(nanos("batching.maxDelay"))))
                .pipelining(new PipelineConfig(intValue("pipelining.maxMessages"), intValue("pipelining.maxEntries")))
                .maxInflightBytes(longValue("maxInflightBytes"))
                .maxPendingBytes(longValue("maxPendingBytes"))
                .maxQueueDelay(Duration.ofNanos(nanos("maxQueueDelay")))
                .maxPendingReads(intValue("maxPendingReads"))
                .maxInboxBytes(longValue("maxInboxBytes"))
                .logCacheBytes(longValue("logCacheBytes"))
                .memoryBudget(Plan.MEMORY_BUDGET)
                .leaseReads(flag("leaseReads"))
                .maxClockDrift(Double.parseDouble(get("maxClockDrift")))
                .maxSyncDelay(Duration.ofNanos(nanos("maxSyncDelay")))
                .silenceThreshold(Duration.ofNanos(nanos("silenceThreshold")))
                .catchUpTimeout(Duration.ofNanos(nanos("catchUpTimeout")))
                .forwardProposals(flag("forwardProposals"))
                .transferToPreferred(flag("transferToPreferred"))
                .divergenceInterval(intValue("divergenceInterval"))
                .snapshots(snapshots())
                .build();
    }

    private SnapshotConfig snapshots() {
        return SnapshotConfig.builder()
                .everyEntries(longValue("snapshots.everyEntries"))
                .everyBytes(longValue("snapshots.everyBytes"))
                .trailingEntries(longValue("snapshots.trailingEntries"))
                .chunkBytes(intValue("snapshots.chunkBytes"))
                .bytesPerSecond(longValue("snapshots.bytesPerSecond"))
                .compress(flag("snapshots.compress"))
                .build();
    }

    private Set<Fault> faults() {
        return enumSet("faults", Fault.class);
    }

    private Set<ActionKind> actionKinds() {
        return enumSet("acts", ActionKind.class);
    }

    private <E extends Enum<E>> Set<E> enumSet(String key, Class<E> kind) {
        EnumSet<E> constants = EnumSet.noneOf(kind);
        if (!get(key).equals(NONE)) {
            for (String name : get(key).split(",", -1)) {
                constants.add(Enum.valueOf(kind, name.strip()));
            }
        }
        return Collections.unmodifiableSet(constants);
    }

    private NetworkProfile networkProfile() {
        return new NetworkProfile(
                nanos("weather.leastDelay"),
                nanos("weather.mostDelay"),
                flag("weather.inOrder"),
                Double.parseDouble(get("weather.loss")),
                Double.parseDouble(get("weather.duplication")),
                Double.parseDouble(get("weather.lateness")),
                Double.parseDouble(get("weather.staleness")));
    }

    private RunTiming timing() {
        return new RunTiming(
                nanos("chaos"),
                nanos("strikeEach"),
                intValue("clients"),
                nanos("clientPause"),
                intValue("sessionPercent"),
                flag("quietTail"),
                flag("stability"));
    }

    private long longValue(String key) {
        return Long.parseLong(get(key));
    }

    private int intValue(String key) {
        return Integer.parseInt(get(key));
    }

    private long nanos(String key) {
        return Seconds.nanos(get(key));
    }

    private boolean flag(String key) {
        return Boolean.parseBoolean(get(key));
    }
}
