package io.balsa.raft;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.host.HostParts;
import io.balsa.raft.internal.host.HostRuntime;
import io.balsa.raft.internal.node.NodeRuntime;
import io.balsa.raft.internal.runtime.agent.NodeEnvironment;
import io.balsa.raft.internal.runtime.health.TransportChecks;
import io.balsa.raft.internal.shared.support.SettingChecks;
import io.balsa.raft.internal.shared.version.LibraryVersions;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.transport.Transport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs replicas of many Raft groups on one set of threads, one transport, one log and one memory budget. Each replica is an
 * ordinary {@link RaftNode} whose id is the host's. All replicas of a group must run on hosts, not as standalone nodes.
 *
 * <p>This host runs group 7, with itself as the only voter and the {@code Counter} that {@link StateMachine} shows:
 *
 * <pre>{@code
 * try (RaftHost host = RaftHost.builder()
 *         .cluster("counters")
 *         .id(1)
 *         .stateMachines(group -> new Counter())
 *         .storage(SharedFileStorage.open(Path.of("data")))
 *         .transport(HttpTransport.builder().listen("127.0.0.1:7001").build())
 *         .build()) {
 *     host.start(); // reopens the stored groups
 *     if (!host.groups().contains(7)) {
 *         host.create(7, List.of(Member.of(1, "http://127.0.0.1:7001"))).join();
 *     }
 *     RaftNode replica = host.group(7);
 *     replica.awaitLeader().join();
 *     replica.propose(command).join();
 * }
 * }</pre>
 *
 * <p><b>Threads.</b> All methods are thread-safe, and only {@link #start} and {@link #close} block. Futures complete on the host's
 * threads, which callbacks must not block. A group's state machine is called by one thread at a time, but not always the same one.
 *
 * <p><b>Errors.</b> Invalid arguments throw at once. A future fails with a {@link GroupException} if the group's state forbids the
 * request, and with a {@link NodeStoppedException} if the host is not running. A failure of a state machine affects only its group; one
 * of the shared log or transport stops the host.
 *
 * <p><b>Stopping.</b> A replica that is closed, restarted or deleted keeps leading until its leadership listeners return. With
 * {@link RaftConfig#transferOnClose}, a closing replica then transfers its leadership, and finishes the forwarded commands. A snapshot in
 * progress fails. If a thread is still blocked after {@link RaftConfig#closeTimeout}, pending requests fail, and {@link #restart},
 * {@link #delete} and {@link #destroy} fail with {@code BUSY} and can be repeated. The database, and the storage of a closed host, stay
 * open until that thread returns.
 */
public interface RaftHost extends AutoCloseable {

    /** Opens the storage, starts listening and starts every stored group. Fails as {@link RaftNode#start} does. */
    void start();

    /**
     * Bootstraps a group. Call it once on each initial member, with the same membership. Never reuse an id for another group.
     * The group elects its first leader once every voter has been created, so leave out a host that is down, and add it later.
     *
     * <p>To create many groups, make all the calls before waiting for any. Queued creations share their syncs.
     *
     * @param group not negative
     * @return the started replica; or an {@link IllegalArgumentException} if other groups know a member at a different address
     */
    CompletableFuture<RaftNode> create(int group, Membership initial);

    /**
     * Bootstraps a group at these levels or above, so that it can match groups whose levels were raised. Its log then has no entry
     * of a lower level. Pass the same levels on each initial member, and only levels that all of them support. A new group
     * always starts at the highest library level that its members support.
     *
     * <p>The levels become durable with the group's first entry. A replica that is reopened before then forgets them, and starts
     * the group at its lowest levels if it is elected first. {@link RaftNode#levels} shows the result.
     *
     * @return as {@link #create(int, Membership)}; or an {@link IllegalArgumentException} if the replica does not support the levels
     * @throws UnsupportedOperationException unless this host comes from {@link #builder}
     */
    default CompletableFuture<RaftNode> create(int group, Membership initial, Levels levels) {
        throw new UnsupportedOperationException(getClass().getName() + " has no feature levels");
    }

    /** Bootstraps a group of these voters: see {@link #create(int, Membership)}. */
    default CompletableFuture<RaftNode> create(int group, Collection<Member> voters) {
        return create(group, Membership.ofVoters(voters));
    }

    /** Starts an empty replica that waits until the group's leader adds this host: see {@link RaftNode.Builder#join}. */
    CompletableFuture<RaftNode> join(int group, Collection<Member> seeds);

    /**
     * This host's replica of a group. Closing it stops it until {@link #restart} or the host's next start.
     *
     * @throws GroupException if the group is unknown, was deleted or could not be opened
     */
    RaftNode group(int group);

    /** The ids of the groups stored on this host, including stopped ones. */
    SortedSet<Integer> groups();

    /**
     * Stops a replica if it runs, and opens it again with a new state machine. Like {@link #delete} and {@link #destroy}, it first
     * waits for the replica's leadership listeners, for at most half of {@link RaftConfig#closeTimeout}.
     */
    CompletableFuture<RaftNode> restart(int group);

    /**
     * Deletes this host's replica and its data, provided that the group does not count on it. The replica asks its peers, so it may
     * have missed its removal, or never have been added. It waits up to three election timeouts for a removal to be committed. If it
     * is stopped or no peer replies, what it knows itself decides.
     *
     * <p>The host can {@link #join} the group again later.
     */
    CompletableFuture<Void> delete(int group);

    /**
     * Deletes this host's replica whatever its state. Use it on every member to end a group, or on an obsolete replica whose
     * peers are all gone. For a group that still counts on the replica, this is the loss of a disk.
     */
    CompletableFuture<Void> destroy(int group);

    /**
     * Transfers this host's surplus of leaderships to replicas that can take them, on hosts that are not draining. Only an election
     * priority can make it widen the spread of leaders. To balance a cluster, call it on every host until no call moves a group;
     * hosts that are called at once take turns. A group that no target took is listed as failed, even if another moved instead.
     *
     * <p>In the end the hosts differ by at most one leader, if placement and priorities allow it.
     */
    CompletableFuture<GroupResults> balanceLeaders();

    /**
     * Transfers all leaderships away, trying each group's other voters in turn; a group that none takes is listed as failed. Until
     * {@link #endDrain} or a restart, the host is excluded from balancing and refused as a named target. It still replicates and
     * votes, and may lead again if another host fails.
     */
    CompletableFuture<GroupResults> drain();

    /** Includes this host in balancing again. */
    void endDrain();

    /**
     * Replaces a host with another in every group that this host leads, keeping its role and priority. The new host must first
     * {@link #join} those groups. Call it on every host, and repeat it for groups that failed or changed their leader. A
     * repetition resumes with the learners of an earlier attempt, and corrects their address.
     */
    CompletableFuture<GroupResults> replaceHost(long oldId, long newId, String address);

    /** The addresses at which this host and its peers serve clients. */
    ClientAddresses clientAddresses();

    /** Totals over all groups. */
    HostStatus status();

    /** The groups' problems, one of each kind. The host is ready if any group is, or if it has none. */
    RaftHealth health();

    /** This host's identity. The store id is 0 until the host is started. */
    NodeIdentity identity();

    /** Completes normally after {@link #close}, or exceptionally when a failure stops the host, which must then be closed. */
    CompletableFuture<Void> terminated();

    /**
     * Closes all groups, the transport and the storage: see {@link RaftNode#close}. First it waits for the leadership listeners of
     * all groups, for at most half of {@link RaftConfig#closeTimeout} in total.
     */
    @Override
    void close();

    /** A builder for a host. */
    static Builder builder() {
        return new Builder();
    }

    /** Configures a replica each time it is opened. */
    @FunctionalInterface
    interface GroupSetup {

        /**
         * Sets a new state machine and any optional feature. The host sets cluster, id, members, storage, transport and config
         * afterwards.
         */
        void configure(int group, RaftNode.Builder replica);
    }

    /** Builds a host. Not thread-safe. */
    final class Builder {

        private static final int MAX_THREADS = 256;
        private static final int CROWD = 128;
        private static final int TRANSFERS_PER_PEER = 8;
        private static final int MAX_CLUSTER_LENGTH = NodeIdentity.MAX_CLUSTER_LENGTH
                - NodeIdentity.groupName("", Integer.MAX_VALUE).length();

        private final List<GroupSetup> setups = new ArrayList<>();
        private final List<ObjIntConsumer<RaftNode>> openHooks = new ArrayList<>();
        private @Nullable String cluster;
        private @Nullable NodeId id;
        private @Nullable HostStorage storage;
        private @Nullable Transport transport;
        private RaftConfig config = RaftConfig.defaults();
        private IntConsumer deleteData = _ -> {};
        private IntPredicate dedicatedApplyThread = _ -> false;
        private int consensusThreads = halfTheProcessors(1, 8);
        private int applyThreads = halfTheProcessors(4, 32);
        private int maxSnapshots = 2;
        private int maxElections = 256;
        private boolean explicitBootstrap;

        private Builder() {
            LibraryVersions.requireSame(Builder.class);
        }

        private static int halfTheProcessors(int min, int max) {
            return Math.clamp(Runtime.getRuntime().availableProcessors() / 2, min, max);
        }

        /** The name that all hosts share, up to 53 characters. Group 7 of "shop" is named "shop.7". Required. */
        public Builder cluster(String cluster) {
            this.cluster = Objects.requireNonNull(cluster, "cluster");
            return this;
        }

        /** This host's id, which is its node id in every group. Required. */
        public Builder id(long id) {
            this.id = NodeId.of(id);
            return this;
        }

        /**
         * Gives every group an {@linkplain RaftNode.Builder#explicitBootstrap explicit bootstrap}. {@link RaftHost#create} then only
         * creates this host's replica, so start-up code may call it, and {@link MembershipAdmin#bootstrap} starts the group.
         */
        public Builder explicitBootstrap() {
            explicitBootstrap = true;
            return this;
        }

        /** The storage of all groups. Required; the host owns and closes it. */
        public Builder storage(HostStorage storage) {
            this.storage = Objects.requireNonNull(storage, "storage");
            return this;
        }

        /** The transport to other hosts. Required; the host owns and closes it. */
        public Builder transport(Transport transport) {
            this.transport = Objects.requireNonNull(transport, "transport");
            return this;
        }

        /** The settings of all groups. The memory limits apply to the whole host, and one group may use a quarter of each. */
        public Builder config(RaftConfig config) {
            this.config = Objects.requireNonNull(config, "config");
            return this;
        }

        /**
         * Makes a new state machine each time a group is opened. This or {@link #groups} is required. If the factory throws, or returns
         * a state machine whose state another group already uses, only that group fails.
         *
         * <p>Only a state machine without state may be shared. If the host does not refuse a shared one, it logs a warning and fails every
         * snapshot that is not empty.
         */
        public Builder stateMachines(IntFunction<? extends StateMachine> factory) {
            Objects.requireNonNull(factory, "factory");
            return groups((group, replica) -> replica.stateMachine(factory.apply(group)));
        }

        /** Adds a step that configures each replica. */
        public Builder groups(GroupSetup setup) {
            setups.add(Objects.requireNonNull(setup, "setup"));
            return this;
        }

        /**
         * Adds a step that receives each replica and its group id just before the replica starts, including after a restart. Use it
         * to add {@linkplain RaftNode#onLeadership leadership listeners}. It must not block; if it throws, the group is not opened
         * and the replica is closed.
         */
        public Builder onOpen(ObjIntConsumer<RaftNode> hook) {
            openHooks.add(Objects.requireNonNull(hook, "hook"));
            return this;
        }

        /** Durably deletes a deleted group's application data. It is repeated at the next start until it has returned once. */
        public Builder onDelete(IntConsumer deleteData) {
            this.deleteData = Objects.requireNonNull(deleteData, "deleteData");
            return this;
        }

        /** The threads that run consensus. Range 1 to 256. The default is half the processors, but 1 to 8. */
        public Builder consensusThreads(int count) {
            consensusThreads = count;
            return this;
        }

        /** The threads that run state machines. A blocked group occupies one. Range 1 to 256. The default is half the processors, but 4 to 32. */
        public Builder applyThreads(int count) {
            applyThreads = count;
            return this;
        }

        /** Selects groups that get an apply thread of their own, because they block or need a fixed thread. Default none. */
        public Builder dedicatedApplyThread(IntPredicate groups) {
            dedicatedApplyThread = Objects.requireNonNull(groups, "groups");
            return this;
        }

        /**
         * How many snapshots above 16 MiB are written at once, and how many restored. Smaller ones have as many threads of their
         * own, and up to 32 more while slow state machines occupy those. Default 2, range 1 to 256.
         *
         * <p>A leader whose restore runs or waits for {@link RaftConfig#silenceThreshold} transfers its leadership.
         */
        public Builder maxSnapshots(int count) {
            maxSnapshots = count;
            return this;
        }

        /** How many replicas campaign at once. The first elections of new groups get an eighth of that. Default 256, at least 1. */
        public Builder maxElections(int count) {
            maxElections = count;
            return this;
        }

        /**
         * Makes the host, which does nothing before {@link RaftHost#start}.
         *
         * @throws IllegalArgumentException if something is missing or wrong, with a line for each
         */
        public RaftHost build() {
            List<String> problems = problems();
            if (cluster == null || id == null || storage == null || transport == null || !problems.isEmpty()) {
                throw new IllegalArgumentException("a host cannot be built:\n  " + String.join("\n  ", problems));
            }
            HostParts.Limits limits = new HostParts.Limits(
                    consensusThreads,
                    applyThreads,
                    maxSnapshots,
                    maxElections,
                    CROWD,
                    dedicatedApplyThread,
                    TRANSFERS_PER_PEER);
            List<GroupSetup> all = new ArrayList<>(setups);
            if (explicitBootstrap) {
                all.add((_, replica) -> replica.explicitBootstrap());
            }
            HostParts.Replicas replicas = replicas(cluster, id, config, List.copyOf(all), List.copyOf(openHooks));
            return new HostRuntime(
                    new HostParts(cluster, id, storage, transport, config, replicas, deleteData, limits),
                    NodeEnvironment.production(id, config.idleStrategy()));
        }

        private List<String> problems() {
            List<String> problems = new ArrayList<>();
            SettingChecks.present(problems, "cluster", cluster);
            SettingChecks.present(problems, "id", id);
            SettingChecks.present(problems, "storage", storage);
            SettingChecks.present(problems, "transport", transport);
            SettingChecks.present(problems, "stateMachines", setups.isEmpty() ? null : setups);
            SettingChecks.range(
                    problems, "the length of cluster", cluster == null ? 1 : cluster.length(), 1, MAX_CLUSTER_LENGTH);
            SettingChecks.range(problems, "consensusThreads", consensusThreads, 1, MAX_THREADS);
            SettingChecks.range(problems, "applyThreads", applyThreads, 1, MAX_THREADS);
            SettingChecks.range(problems, "maxSnapshots", maxSnapshots, 1, MAX_THREADS);
            SettingChecks.range(problems, "maxElections", maxElections, 1, Integer.MAX_VALUE);
            if (transport != null) {
                problems.addAll(new TransportChecks(transport, config)
                        .prepareForLargeCommands(Runtime.getRuntime().maxMemory()));
            }
            return problems;
        }

        private static HostParts.Replicas replicas(
                String cluster,
                NodeId id,
                RaftConfig config,
                List<GroupSetup> setups,
                List<ObjIntConsumer<RaftNode>> hooks) {
            return (group, initial, storage, transport, environment) -> {
                RaftNode.Builder replica = new RaftNode.Builder(config);
                NodeRuntime node = null;
                try {
                    setups.forEach(setup -> setup.configure(group, replica));
                    node = replica.cluster(NodeIdentity.groupName(cluster, group))
                            .id(id.value())
                            .storage(storage)
                            .transport(transport)
                            .config(config)
                            .spec()
                            .buildHosted(initial, environment);
                    for (ObjIntConsumer<RaftNode> hook : hooks) {
                        hook.accept(node, group);
                    }
                    return node;
                } catch (Throwable e) {
                    if (node == null) {
                        replica.spec().closeUnusedLoggers(id);
                    } else {
                        node.close();
                    }
                    throw e;
                }
            };
        }
    }
}
