package io.balsa.raft.internal.node;

import io.balsa.raft.CommandValidator;
import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.event.EventLogger;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.internal.runtime.health.NewAddresses;
import io.balsa.raft.internal.runtime.health.TransportChecks;
import io.balsa.raft.internal.runtime.machine.Application;
import io.balsa.raft.internal.runtime.request.Completer;
import io.balsa.raft.internal.shared.support.SettingChecks;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What a {@link RaftNode.Builder} was given. It checks that, and makes the node. Not thread-safe. */
public final class NodeSpec {

    /** The minimum for a self-managed cluster. Only an initial member with data can object to a second bootstrap. */
    private static final int MIN_INITIAL_VOTERS = 3;

    private final SizeFit sizes;

    public final List<Member> voters = new ArrayList<>();
    public final List<Member> learners = new ArrayList<>();
    public final Map<NodeId, String> addressOverrides = new TreeMap<>();
    public @Nullable String cluster;
    public @Nullable NodeId id;
    public @Nullable StateMachine stateMachine;
    public @Nullable Storage storage;
    public @Nullable Transport transport;
    public RaftConfig config = RaftConfig.defaults();
    public Executor callbackExecutor = Completer.DIRECT;
    public final List<EventLogger> eventLoggers = new ArrayList<>();
    private int subscribedLoggers; // their emitter closes these
    public boolean metrics = true;
    public boolean joins;
    public boolean witness;
    public @Nullable Boolean explicitBootstrap;
    public Optional<NodeParts.SelfManaged> selfManaged = Optional.empty();
    public boolean rebuildState;
    public final List<CommandValidator> validators = new ArrayList<>();
    public SupportedLevels levels = SupportedLevels.DEFAULT;

    /** Lowers the sizes that are at their default to a transport's limits. */
    public interface SizeFit {
        RaftConfig fit(RaftConfig config, long entryLimit, long chunkLimit);
    }

    public NodeSpec(SizeFit sizes) {
        this.sizes = sizes;
    }

    /** Makes a node with threads of its own. */
    public NodeRuntime build() {
        return build(self -> NodeEnvironment.production(self, config.idleStrategy()));
    }

    private NodeRuntime build(Function<NodeId, NodeEnvironment> environment) {
        List<String> problems = new ArrayList<>();
        SettingChecks.present(problems, "cluster", cluster);
        SettingChecks.present(problems, "id", id);
        StateMachine machine = witness ? checkWitness(problems) : stateMachine;
        SettingChecks.present(problems, "stateMachine", machine);
        SettingChecks.present(problems, "storage", storage);
        SettingChecks.present(problems, "transport", transport);
        checkMembers(problems);
        selfManaged.ifPresent(settings -> checkSelfManaged(problems, settings));
        RaftConfig fitted = transport == null ? config : fitToTransport(problems, transport);
        if (cluster != null && id != null) {
            checkIdentity(problems, cluster, id);
        }
        if (cluster == null
                || id == null
                || machine == null
                || storage == null
                || transport == null
                || !problems.isEmpty()) {
            throw new IllegalArgumentException("a node cannot be built:\n  " + String.join("\n  ", problems));
        }
        Membership founding = Membership.of(voters, learners);
        EventEmitter events = new EventEmitter(id);
        try {
            for (subscribedLoggers = 0; subscribedLoggers < eventLoggers.size(); subscribedLoggers++) {
                events.add(eventLoggers.get(subscribedLoggers));
            }
            NodeParts parts = new NodeParts(
                    cluster, id, founding, machine, storage, transport, fitted, callbackExecutor, events, options());
            TransportChecks.warnOfLoweredSizes(parts, config);
            return new NodeRuntime(parts, environment.apply(id), levels);
        } catch (Throwable e) {
            events.close(); // each logger already has a thread
            throw e;
        }
    }

    /** Returns what a witness runs in place of a state machine. */
    private StateMachine checkWitness(List<String> problems) {
        if (stateMachine != null) {
            problems.add("witness and stateMachine exclude each other: a witness runs no application");
        }
        if (selfManaged.isPresent()) {
            problems.add("witness and selfManaged exclude each other: the membership policy treats all voters alike");
        }
        if (voters.size() == 1 && voters.getFirst().id().equals(id)) {
            problems.add("a witness cannot be the only voter, because it has no state");
        }
        return Application.ofAWitness();
    }

    private NodeParts.Options options() {
        NodeParts.Options options = new NodeParts.Options(
                        metrics, Map.copyOf(addressOverrides), List.copyOf(validators), rebuildState)
                .withExplicitBootstrap(Objects.requireNonNullElseGet(explicitBootstrap, this::spansMachines));
        return selfManaged
                .map(settings -> options.selfManaged(settings.ownAddress(), settings.policy()))
                .orElse(options);
    }

    private boolean spansMachines() {
        return selfManaged.isEmpty()
                && (voters.size() > 1 || joins)
                && NewAddresses.of(Objects.requireNonNull(transport)).leaveLoopback(members());
    }

    /** Makes a replica of a {@link RaftHost}, which joins unless it is among the initial members. */
    public NodeRuntime buildHosted(Membership initial, NodeEnvironment environment) {
        if (selfManaged.isPresent()) {
            throw new IllegalArgumentException(
                    "selfManaged is not available on a RaftHost; place its groups with the host's tools");
        }
        if (witness) {
            throw new IllegalArgumentException(
                    "witness is not available on a RaftHost, which treats all voters alike; run a full replica");
        }
        if (stateMachine != null) {
            environment.hosting().orElseThrow().claim(stateMachine);
        }
        voters.clear();
        learners.clear();
        initial.members().forEach((member, details) -> (initial.isVoter(member) ? voters : learners).add(details));
        joins = id != null && !initial.contains(id);
        explicitBootstrap = Objects.requireNonNullElse(explicitBootstrap, false);
        return build(_ -> environment);
    }

    /** For a hosted replica that could not be built: the application does not get this builder back. */
    public void closeUnusedLoggers(NodeId self) {
        eventLoggers.stream().skip(subscribedLoggers).forEach(logger -> NodeParts.closeQuietly(self, logger, logger));
    }

    private RaftConfig fitToTransport(List<String> problems, Transport transport) {
        TransportChecks checks = new TransportChecks(transport, config);
        List<Member> members = members();
        addressOverrides.forEach((node, address) ->
                checks.addressProblem(new Member(node, address)).ifPresent(problems::add));
        problems.addAll(checks.prepareForLargeCommands(Runtime.getRuntime().maxMemory()));
        RaftConfig fitted = sizes.fit(config, checks.entryLimit(), checks.chunkLimit(members));
        new TransportChecks(transport, fitted)
                .sizeProblems(members).stream()
                        .filter(problem -> !problems.contains(problem))
                        .forEach(problems::add);
        return fitted;
    }

    public List<Member> members() {
        List<Member> members = new ArrayList<>(voters);
        members.addAll(learners);
        return members;
    }

    private void checkMembers(List<String> problems) {
        List<NodeId> members = new ArrayList<>();
        for (Member member : members()) {
            members.add(member.id());
        }
        if (members.isEmpty()) {
            problems.add("members are missing");
        } else if (id != null && selfManaged.isEmpty() && joins == members.contains(id)) {
            problems.add("id " + id.value() + (joins ? " joins, but is" : " is not") + " among the members "
                    + members.stream().map(NodeId::value).toList());
        }
        check(problems, () -> Membership.of(voters, learners));
    }

    private void checkSelfManaged(List<String> problems, NodeParts.SelfManaged settings) {
        checkPolicy(problems, settings.policy());
        if (joins) {
            problems.add("selfManaged and join exclude each other: a self-managed node joins by itself");
        }
        if (voters.size() < MIN_INITIAL_VOTERS) {
            problems.add("selfManaged needs at least " + MIN_INITIAL_VOTERS + " initial voters, but there are "
                    + voters.size());
        }
        NodeId self = id;
        if (self != null) {
            check(problems, () -> checkOwnAddress(problems, new Member(self, settings.ownAddress())));
        }
    }

    private void checkOwnAddress(List<String> problems, Member own) {
        if (transport != null) {
            new TransportChecks(transport, config).addressProblem(own).ifPresent(problems::add);
        }
        NewAddresses addresses = new NewAddresses(transport != null && transport.hasSocketAddresses());
        members().stream()
                .filter(member -> addresses.contradicts(own, member))
                .forEach(member -> problems.add("node " + own.id().value() + " has the own address " + own.address()
                        + ", but the members list node " + member.id().value() + " at " + member.address()));
    }

    /** Rejects a cluster name that cannot be stored. */
    private static void checkIdentity(List<String> problems, String cluster, NodeId id) {
        check(problems, () -> new NodeIdentity(cluster, id, 0));
    }

    private static void check(List<String> problems, Runnable making) {
        try {
            making.run();
        } catch (IllegalArgumentException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
    }

    private void checkPolicy(List<String> problems, MembershipPolicy policy) {
        Duration shortest = config.electionTimeout().multipliedBy(2);
        if (policy.replaceAfter().compareTo(shortest) < 0) {
            problems.add("replaceAfter is " + policy.replaceAfter() + " but must be at least two election timeouts, "
                    + shortest);
        }
        if (policy.removeAfter().compareTo(policy.replaceAfter()) < 0) {
            problems.add("removeAfter is " + policy.removeAfter() + " but must be at least replaceAfter, "
                    + policy.replaceAfter());
        }
    }
}
