package io.balsa.raft.internal.node;

import io.balsa.raft.ClientAddresses;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.runtime.agent.Hosting;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Everything that differs between a standalone node and one of the many replicas of a host. Thread-safe. */
sealed interface Placement {

    /**
     * The placement of a hosted replica if {@code hosting} is present, and otherwise that of a standalone node.
     *
     * @param clients creates the node's own directory of client addresses, which only a standalone node uses
     */
    static Placement of(NodeParts parts, Optional<Hosting> hosting, Supplier<ClientDirectory> clients) {
        return hosting.<Placement>map(Hosted::new).orElseGet(() -> new Standalone(parts.config(), clients.get()));
    }

    /** Whether other groups use the same threads, transport and settings. */
    boolean isShared();

    /** The limits on queued bytes. Called once. */
    Hosting.Budgets budgets();

    /** The longest that a deleted store may go unnoticed; empty if the host checks the store. */
    Optional<Duration> maxStoreCheckInterval();

    /** Reacts to a full disk. */
    void onDiskFull(Runnable compact);

    /** Reacts to the refusal of a command that does not fit on the disk, which the storage has not seen. */
    void onCommandLacksSpace(Runnable compact);

    /** Whether another group has used the replica's state machine too. */
    boolean sharesStateMachine();

    /** Whether the host's condition would let the replica lead. A standalone node is always ready. */
    Readiness readiness();

    /** Why shared threads cannot serve requests; empty if they can. */
    Optional<String> stall();

    /**
     * The time since the last contact with the peer's host, if the peer and this replica are quiescent together;
     * otherwise empty.
     */
    Optional<Duration> quiescentContact(NodeId peer);

    ClientAddresses clientAddresses();

    /** The problems that client-facing servers have reported to this node. A host reports its own. */
    default List<RaftHealth.Problem> clientProblems() {
        return List.of();
    }

    /** The receiver to give to the transport. */
    Transport.Receiver receiverFor(Transport.Receiver node);

    /** A node with its own threads, transport and storage. */
    record Standalone(RaftConfig config, ClientDirectory clientAddresses) implements Placement {

        @Override
        public boolean isShared() {
            return false;
        }

        @Override
        public Hosting.Budgets budgets() {
            return Hosting.Budgets.of(config);
        }

        @Override
        public Optional<Duration> maxStoreCheckInterval() {
            return Optional.of(config.silenceThreshold());
        }

        @Override
        public void onDiskFull(Runnable compact) {
            compact.run();
        }

        @Override
        public void onCommandLacksSpace(Runnable compact) {
            compact.run();
        }

        @Override
        public boolean sharesStateMachine() {
            return false;
        }

        @Override
        public Readiness readiness() {
            return Readiness.READY;
        }

        @Override
        public Optional<String> stall() {
            return Optional.empty();
        }

        @Override
        public Optional<Duration> quiescentContact(NodeId peer) {
            return Optional.empty();
        }

        @Override
        public Transport.Receiver receiverFor(Transport.Receiver node) {
            return clientAddresses.inFrontOf(node);
        }

        @Override
        public List<RaftHealth.Problem> clientProblems() {
            return clientAddresses.problems();
        }
    }

    /** A replica of a multi-group host. */
    record Hosted(Hosting host) implements Placement {

        @Override
        public boolean isShared() {
            return true;
        }

        @Override
        public Hosting.Budgets budgets() {
            return host.budgets();
        }

        @Override
        public Optional<Duration> maxStoreCheckInterval() {
            return Optional.empty();
        }

        /** The host chooses the groups to compact. */
        @Override
        public void onDiskFull(Runnable compact) {}

        @Override
        public void onCommandLacksSpace(Runnable compact) {
            host.onSpaceNeeded();
        }

        @Override
        public boolean sharesStateMachine() {
            return host.sharesStateMachine();
        }

        @Override
        public Readiness readiness() {
            if (host.stall().isPresent()) {
                return Readiness.BEHIND;
            }
            return host.isDraining() ? Readiness.DRAINING : Readiness.READY;
        }

        @Override
        public Optional<String> stall() {
            return host.stall();
        }

        @Override
        public Optional<Duration> quiescentContact(NodeId peer) {
            return host.quiescentContact(peer);
        }

        @Override
        public ClientAddresses clientAddresses() {
            return host.clientAddresses();
        }

        @Override
        public Transport.Receiver receiverFor(Transport.Receiver node) {
            return node;
        }
    }
}
