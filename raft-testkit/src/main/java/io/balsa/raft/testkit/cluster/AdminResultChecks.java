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
    private static final Set<ChangeRefusal> IN_THE_WAY = EnumSet.of(
            ChangeRefusal.NOT_LEADER,
            ChangeRefusal.NOT_READY,
            ChangeRefusal.CHANGE_IN_PROGRESS,
            ChangeRefusal.TRANSFER_IN_PROGRESS,
            ChangeRefusal.MEMBERSHIP_HAS_CHANGED);

    private record Question(Request request, SimulatedServer server, RaftNode node) {

        boolean isDue() {
            return server.node().map(node::equals).orElse(false);
        }
    }

    private final World world;
    private final MembershipTracker tracker;
    private final Consumer<ChangeRefusal> onRefused;
    private final List<Question> open = new ArrayList<>();
    private final List<Request> refused = new ArrayList<>();
    private final Set<String> repeated = new TreeSet<>(); // addresses that a second request has named
    private Optional<Violation> violation = Optional.empty();

    /**
     * Creates a checker with no pending requests.
     *
     * @param onRefused called for each refusal
     */
    AdminResultChecks(World world, MembershipTracker tracker, Consumer<ChangeRefusal> onRefused) {
        this.onRefused = onRefused;
        this.world = world;
        this.tracker = tracker;
        tracker.intended(this::targets);
    }

    /** The violation found in a result. It is stored because a future swallows what its callbacks throw. */
    Optional<Violation> violation() {
        return violation;
    }

    /** Whether a request is pending on the current incarnation of one of these servers. */
    boolean areWaitingFor(List<SimulatedServer> some) {
        open.removeIf(question -> !question.isDue());
        return open.stream().anyMatch(question -> some.contains(question.server));
    }

    /** The requested memberships that may still be appended. */
    List<Membership> targets() {
        List<Membership> targets = new ArrayList<>();
        for (Question question : open) {
            if (question.isDue()) {
                question.request.target().ifPresent(targets::add);
            }
        }
        return targets;
    }

    /**
     * Sends a request.
     *
     * @param then called on completion, with whether the request succeeded
     */
    void ask(Request request, SimulatedServer server, RaftNode node, Consumer<Boolean> then) {
        Question question = new Question(request, server, node);
        open.add(question);
        long term = server.term();
        CompletableFuture<?> answer = request.ask().apply(node);
        var unused = answer.whenComplete((Object done, @Nullable Throwable failure) -> {
            try {
                open.remove(question);
                world.log(
                        "operator",
                        () -> server + " replies to " + request.what() + ": "
                                + (failure == null ? "done, " + done : failure.getMessage()));
                then.accept(failure == null);
                if (failure != null) {
                    onFailed(request, failure);
                } else {
                    onDone(request, done, term);
                }
            } catch (Violation found) {
                keep(found);
            } catch (RuntimeException | AssertionError e) {
                keep(new Violation("A1", "uncaught exception while checking a reply: " + e, e));
            }
        });
    }

    /** Records a retry, which may append a change that was refused the first time. */
    void onRepeated(MembershipChange change) {
        for (MembershipChange.Step step : change.steps()) {
            if (step instanceof MembershipChange.Add add) {
                repeated.add(add.member().address());
            }
        }
    }

    private void keep(Violation found) {
        violation = violation.isPresent() ? violation : Optional.of(found);
    }

    private void onFailed(Request request, Throwable failure) {
        Optional<RaftException> answer = Ledger.raftException(failure);
        if (answer.isEmpty()) {
            throw new Violation("A1", "an operator got an unexpected exception: " + failure, failure);
        }
        if (answer.get().outcome() == Outcome.UNKNOWN) {
            require(request.isLegal() || !(answer.get() instanceof OutcomeUnknownException), request, failure);
            return;
        }
        if (answer.get() instanceof ChangeRefusedException refusal) {
            onRefused.accept(refusal.reason());
            boolean expected = request.refusals().isEmpty()
                    || IN_THE_WAY.contains(refusal.reason())
                    || request.refusals().contains(refusal.reason());
            require(expected, request, failure);
            if (refusal.reason() == ChangeRefusal.CATCH_UP_TIMED_OUT || refusal.reason() == ChangeRefusal.SUPERSEDED) {
                return; // it stays a learner
            }
        } else if (answer.get() instanceof ProposalRefusedException) {
            require(!request.isLegal(), request, failure);
        }
        refused.add(request);
    }

    private static void require(boolean holds, Request request, Throwable failure) {
        if (!holds) {
            throw new Violation(
                    "A1", "an operator asked to " + request.what() + ", which failed: " + failure.getMessage());
        }
    }

    private void onDone(Request request, Object done, long term) {
        if (!request.isLegal()) {
            throw new Violation(
                    "A1", "an operator asked to " + request.what() + ", which must be refused, and got " + done);
        }
        if (done instanceof Membership membership) {
            if (!tracker.wasCommitted(membership) || membership.isJoint()) {
                throw new Violation(
                        "R6",
                        "an operator asked to " + request.what() + " and got an uncommitted result: " + membership);
            }
            boolean wanted = !request.exact()
                    || request.target()
                            .map(target -> TargetMembership.isFulfilledBy(target, membership))
                            .orElse(true);
            if (!wanted) {
                throw new Violation("R6", "an operator asked to " + request.what() + " and got " + membership);
            }
        } else if (done instanceof NodeId leader) {
            if (tracker.lastLed(leader) <= term) {
                throw new Violation(
                        "R6",
                        "an operator was told that " + leader + " leads after term " + term + ", and it does not");
            }
        } else if (done instanceof SnapshotInfo snapshot) {
            if (!snapshot.membership().equals(tracker.committedAt(snapshot.index()))) {
                throw new Violation(
                        "M8",
                        snapshot + " holds " + snapshot.membership() + " and not "
                                + tracker.committedAt(snapshot.index()));
            }
        }
    }

    /** Checks that no refused change was appended. */
    void finish() {
        for (Request request : refused) {
            if (request.tag()
                    .filter(tag -> !repeated.contains(tag))
                    .map(tracker::hasAppended)
                    .orElse(false)) {
                throw new Violation(
                        "R6",
                        "an operator asked to " + request.what() + " and was refused, but the change is in a log");
            }
        }
    }
}
