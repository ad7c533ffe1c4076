package io.balsa.raft.testkit.cluster;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.Outcome;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.testkit.oracle.Violation;
import io.balsa.raft.testkit.workload.Ledger;
import io.balsa.raft.testkit.world.World;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the results of admin requests. Every request to a node that stays up completes, with a result or one of the
 * library's exceptions. A successful change is in the committed log, and a refused one is in no log.
 */
final class AdminResultChecks {

    /** Refusals that any request may receive. */
    private static final Set<ChangeRefusal> TRANSIENT_REFUSALS = EnumSet.of(
            ChangeRefusal.NOT_LEADER,
            ChangeRefusal.NOT_READY,
            ChangeRefusal.CHANGE_IN_PROGRESS,
            ChangeRefusal.TRANSFER_IN_PROGRESS,
            ChangeRefusal.MEMBERSHIP_HAS_CHANGED);

    private record PendingRequest(AdminRequest request, SimulatedServer server, RaftNode node) {

        boolean isNodeRunning() {
            return server.node().map(node::equals).orElse(false);
        }
    }

    private final World world;
    private final MembershipTracker tracker;
    private final Consumer<ChangeRefusal> onRefused;
    private final List<PendingRequest> pending = new ArrayList<>();
    private final List<AdminRequest> refused = new ArrayList<>();
    private final Set<String> retriedAddresses = new TreeSet<>(); // addresses added by a retried change
    private Optional<Violation> violation = Optional.empty();

    AdminResultChecks(World world, MembershipTracker tracker, Consumer<ChangeRefusal> onRefused) {
        this.onRefused = onRefused;
        this.world = world;
        this.tracker = tracker;
        tracker.setRequestedMemberships(this::targets);
    }

    /** The violation found in a result. It is stored because a future swallows what its callbacks throw. */
    Optional<Violation> violation() {
        return violation;
    }

    /** Whether a request is pending on the current incarnation of one of these servers. */
    boolean hasPendingRequestOn(List<SimulatedServer> among) {
        pending.removeIf(sent -> !sent.isNodeRunning());
        return pending.stream().anyMatch(sent -> among.contains(sent.server));
    }

    /** The requested memberships that may still be appended. */
    List<Membership> targets() {
        List<Membership> targets = new ArrayList<>();
        for (PendingRequest sent : pending) {
            if (sent.isNodeRunning()) {
                sent.request.target().ifPresent(targets::add);
            }
        }
        return targets;
    }

    /**
     * Sends a request.
     *
     * @param onCompleted called on completion, with whether the request succeeded
     */
    void send(AdminRequest request, SimulatedServer server, RaftNode node, Consumer<Boolean> onCompleted) {
        PendingRequest sent = new PendingRequest(request, server, node);
        pending.add(sent);
        long term = server.term();
        if (request.call() instanceof AdminRequest.ChangeCall call) {
            server.onOperatorRequest(call.change());
        }
        CompletableFuture<?> future = request.call().apply(node);
        var _ = future.whenComplete((Object result, @Nullable Throwable failure) -> {
            try {
                pending.remove(sent);
                world.log(
                        "operator",
                        () -> server + " replies to " + request.description() + ": "
                                + (failure == null ? "done, " + result : failure.getMessage()));
                onCompleted.accept(failure == null);
                if (failure != null) {
                    onFailed(request, failure);
                } else {
                    onSucceeded(request, result, term);
                }
            } catch (Violation found) {
                recordViolation(found);
            } catch (RuntimeException | AssertionError e) {
                recordViolation(new Violation("A1", "uncaught exception while checking a reply: " + e, e));
            }
        });
    }

    /** Records a retry, which may append a change that was refused the first time. */
    void onRetried(MembershipChange change) {
        for (MembershipChange.Step step : change.steps()) {
            if (step instanceof MembershipChange.Add add) {
                retriedAddresses.add(add.member().address());
            }
        }
    }

    private void recordViolation(Violation found) {
        violation = violation.or(() -> Optional.of(found));
    }

    private void onFailed(AdminRequest request, Throwable failure) {
        Optional<RaftException> error = Ledger.raftException(failure);
        if (error.isEmpty()) {
            throw new Violation("A1", "an operator got an unexpected exception: " + failure, failure);
        }
        if (error.get().outcome() == Outcome.UNKNOWN) {
            require(request.isLegal() || !(error.get() instanceof OutcomeUnknownException), request, failure);
            return;
        }
        if (error.get() instanceof ChangeRefusedException refusal) {
            onRefused.accept(refusal.reason());
            boolean expected = request.refusals().isEmpty()
                    || TRANSIENT_REFUSALS.contains(refusal.reason())
                    || request.refusals().contains(refusal.reason());
            require(expected, request, failure);
            if (refusal.reason() == ChangeRefusal.CATCH_UP_TIMED_OUT || refusal.reason() == ChangeRefusal.SUPERSEDED) {
                return; // the server was added and stays a learner, so the change is in a log
            }
        } else if (error.get() instanceof ProposalRefusedException) {
            require(!request.isLegal(), request, failure);
        }
        refused.add(request);
    }

    private static void require(boolean holds, AdminRequest request, Throwable failure) {
        if (!holds) {
            throw new Violation(
                    "A1", "an operator asked to " + request.description() + ", which failed: " + failure.getMessage());
        }
    }

    private void onSucceeded(AdminRequest request, Object result, long term) {
        if (!request.isLegal()) {
            throw new Violation(
                    "A1",
                    "an operator asked to " + request.description() + ", which must be refused, and got " + result);
        }
        switch (result) {
            case Membership membership -> {
                if (!tracker.wasCommitted(membership) || membership.isJoint()) {
                    throw new Violation(
                            "R6",
                            "an operator asked to " + request.description() + " and got an uncommitted result: "
                                    + membership);
                }
                boolean matchesTarget = !request.mustMatchTarget()
                        || request.target()
                                .map(target -> TargetMembership.isFulfilledBy(target, membership))
                                .orElse(true);
                if (!matchesTarget) {
                    throw new Violation(
                            "R6", "an operator asked to " + request.description() + " and got " + membership);
                }
            }
            case NodeId leader -> {
                if (tracker.lastTermLed(leader) <= term) {
                    throw new Violation(
                            "R6", "a transfer returned " + leader + ", which has not led any term after " + term);
                }
            }
            case SnapshotInfo snapshot -> {
                if (!snapshot.membership().equals(tracker.committedAt(snapshot.index()))) {
                    throw new Violation(
                            "M8",
                            snapshot + " holds " + snapshot.membership() + " instead of "
                                    + tracker.committedAt(snapshot.index()));
                }
            }
            case null, default -> {}
        }
    }

    /** Checks that no refused change was appended. */
    void finish() {
        for (AdminRequest request : refused) {
            if (request.uniqueAddress()
                    .filter(uniqueAddress -> !retriedAddresses.contains(uniqueAddress))
                    .map(tracker::hasAppended)
                    .orElse(false)) {
                throw new Violation(
                        "R6",
                        "an operator asked to " + request.description()
                                + " and was refused, but the change is in a log");
            }
        }
    }
}
