package io.balsa.raft.internal.runtime.agent;

import io.balsa.raft.CommandValidator;
import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.internal.shared.session.SessionLimits;
import io.balsa.raft.internal.shared.support.ContextLoader;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.transport.Transport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A node's components and settings, validated by the builder.
 *
 * @param initialMembership the members to bootstrap with or, if it lacks {@code self}, the seed members of a cluster to join
 * @param events closed by the node
 */
public record NodeParts(
        String cluster,
        NodeId self,
        Membership initialMembership,
        StateMachine stateMachine,
        Storage storage,
        Transport transport,
        RaftConfig config,
        UserThreads userThreads,
        EventEmitter events,
        Options options) {

    /** Where the application's callbacks run, and the class loader that its code sees on any thread. */
    public record UserThreads(Executor callbackExecutor, ContextLoader loader) {}

    /** The parts of a node that the calling thread builds. */
    public NodeParts(
            String cluster,
            NodeId self,
            Membership initialMembership,
            StateMachine stateMachine,
            Storage storage,
            Transport transport,
            RaftConfig config,
            Executor callbackExecutor,
            EventEmitter events,
            Options options) {
        this(
                cluster,
                self,
                initialMembership,
                stateMachine,
                storage,
                transport,
                config,
                new UserThreads(callbackExecutor, ContextLoader.current()),
                events,
                options);
    }

    public Executor callbackExecutor() {
        return userThreads.callbackExecutor;
    }

    public ContextLoader loader() {
        return userThreads.loader;
    }

    /**
     * Builder settings that are not part of {@link RaftConfig}.
     *
     * @param counts whether the node counts and times what it does
     * @param addressOverrides addresses that this node uses instead of those in the membership
     * @param validators the command validators, besides the state machine if that is a validator too
     * @param rebuildState whether to discard the state machine's stored data at startup
     * @param sessionLimits equal on all members; only simulations and tests change them
     * @param selfManaged present if the node manages its membership
     * @param explicitBootstrap whether an empty node waits for an operator to start the cluster
     */
    public record Options(
            boolean counts,
            Map<NodeId, String> addressOverrides,
            List<CommandValidator> validators,
            boolean rebuildState,
            SessionLimits sessionLimits,
            Optional<SelfManaged> selfManaged,
            boolean explicitBootstrap) {

        public static final Options DEFAULT = new Options(true, Map.of(), List.of(), false);

        public Options(
                boolean counts,
                Map<NodeId, String> addressOverrides,
                List<CommandValidator> validators,
                boolean rebuildState) {
            this(counts, addressOverrides, validators, rebuildState, SessionLimits.STANDARD);
        }

        public Options(
                boolean counts,
                Map<NodeId, String> addressOverrides,
                List<CommandValidator> validators,
                boolean rebuildState,
                SessionLimits sessionLimits) {
            this(counts, addressOverrides, validators, rebuildState, sessionLimits, Optional.empty(), false);
        }

        public Options selfManaged(String ownAddress, MembershipPolicy policy) {
            return new Options(
                    counts,
                    addressOverrides,
                    validators,
                    rebuildState,
                    sessionLimits,
                    Optional.of(new SelfManaged(ownAddress, policy)),
                    explicitBootstrap);
        }

        public Options withExplicitBootstrap(boolean explicit) {
            return new Options(
                    counts, addressOverrides, validators, rebuildState, sessionLimits, selfManaged, explicit);
        }
    }

    /** The settings of a node that manages its membership. */
    public record SelfManaged(String ownAddress, MembershipPolicy policy) {}

    public NodeLog log() {
        return new NodeLog(self, cluster);
    }

    /** The member at the address that this node uses for it. */
    public Member withOverride(Member member) {
        String address = options.addressOverrides.get(member.id());
        return address == null ? member : member.withAddress(address);
    }

    /**
     * Closes transport and storage.
     *
     * @param storageUsers blocked agents that still use the storage; the last of them closes it
     * @param reason an earlier failure, to which new ones are added as suppressed
     */
    public void close(List<AbstractAgent> storageUsers, @Nullable Throwable reason) {
        // An interrupt could abort the storage's final writes.
        boolean interrupted = Thread.interrupted();
        closeOrSuppress(transport, reason);
        if (storageUsers.isEmpty()) {
            closeOrSuppress(storage, reason);
        } else {
            AbstractAgent.afterAll(storageUsers, this::closeStorageLate);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeStorageLate() {
        Thread.interrupted(); // clears the interrupt that closing the node sent to this thread
        closeQuietly(self, storage, storage);
    }

    private void closeOrSuppress(AutoCloseable part, @Nullable Throwable reason) {
        try {
            part.close();
        } catch (Throwable e) { // the other part must still be closed
            if (reason != null && !reason.equals(e)) {
                reason.addSuppressed(e);
            } else {
                NodeLog.LOG.warn("node={} could not close {}", self.value(), part, e);
            }
        }
    }

    /** Closes a part, and only logs its failure. A pending interrupt is put off, because it could abort the final writes. */
    public static void closeQuietly(NodeId self, Object name, AutoCloseable part) {
        boolean interrupted = Thread.interrupted();
        try {
            part.close();
        } catch (Exception e) {
            NodeLog.LOG.warn("node={} could not close {}", self.value(), name, e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
