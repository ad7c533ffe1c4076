package io.balsa.raft.explore;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.explore.DiskGraph.Edge;
import io.balsa.raft.explore.DiskGraph.Vertex;
import io.balsa.raft.explore.DiskNode.Action;
import io.balsa.raft.explore.DiskNode.Packet;
import io.balsa.raft.explore.DiskNode.Stimulus;
import io.balsa.raft.explore.DiskNode.View;
import io.balsa.raft.explore.DiskScope.Option;
import io.balsa.raft.internal.core.identity.Report;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.AppendEntriesAccepted;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.RequestVote;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Visits every state of three {@link DiskNode}s within a {@link DiskScope}, breadth first.
 *
 * <p>A step is an <em>exchange</em>: one action or arrival, and the replies that it causes. A vote request or an entry instead waits on its
 * link for a later step. It is lost if its sender replaces it, stops or changes its term. Beside those, one message at a time may be
 * <em>late</em>, and then survives everything. {@code docs/internals/verification.md} lists all reductions.
 */
final class DiskExplorer {

    /** Situations that a scope must reach, so that it cannot pass because nothing happens in it. */
    enum Milestone {
        COMMAND_THEN_ALL_WIPES,
        HALF_COPIED_STORE,
        SECOND_LEADER,
        STORED_EVIDENCE,
        DEMOTED_STORE,
        PROMOTED_STORE,
        /** A store leads from an empty seat, which a named store has confirmed. */
        LATE_STARTER_LEADS,
        /** A store that was told of the history leads under a first entry that names no store. */
        TOLD_STORE_LEADS,
        VOTE_FOR_LOST_STORE,
        CONFIRMATION_FOR_LOST_STORE
    }

    /** @param violation a shortest trace to a violation. Without one, every state of the scope was visited */
    record Result(
            DiskScope scope,
            long states,
            int nodeStates,
            int depth,
            Set<Milestone> reached,
            Optional<String> violation) {}

    private record Trace(@Nullable Trace earlier, Edge edge) {}

    /** A state of the cluster. It changes only between its creation and its first use. */
    private static final class State {
        final Vertex[] nodes;
        final List<Packet> waiting;

        @Nullable
        Packet late;

        long lateStore; // the store for which the late message was meant; only milestones read it
        DiskLedger ledger = DiskLedger.EMPTY;
        int elections;
        int wipes;
        int restarts;
        int commands;

        @Nullable
        Trace trace;

        State(Vertex[] nodes, List<Packet> waiting) {
            this.nodes = nodes.clone();
            this.waiting = new ArrayList<>(waiting);
        }

        State copy() {
            State copy = new State(nodes, waiting);
            copy.late = late;
            copy.lateStore = lateStore;
            copy.ledger = ledger;
            copy.elections = elections;
            copy.wipes = wipes;
            copy.restarts = restarts;
            copy.commands = commands;
            copy.trace = trace;
            return copy;
        }

        State delaying(Packet packet) {
            State copy = copy();
            copy.late = packet;
            copy.lateStore = node(packet.to()).view.store();
            return copy;
        }

        Vertex node(NodeId id) {
            return nodes[(int) id.value() - 1];
        }

        long hash() {
            long hash = ledger.hash() + Hashing.of(elections + 16L * restarts + 256L * commands);
            for (Packet packet : waiting) {
                hash += packet.hash();
            }
            return hash + nodes[0].hash + nodes[1].hash + nodes[2].hash + (late == null ? 0 : Hashing.of(late.hash()));
        }
    }

    private static final long MAX_STATES = 20_000_000;

    private final DiskScope scope;
    private final DiskGraph graph;
    private final LongTable visited = new LongTable();
    private final Deque<State> frontier = new ArrayDeque<>();
    private final Set<Milestone> reached = EnumSet.noneOf(Milestone.class);
    private Optional<String> violation = Optional.empty();

    DiskExplorer(DiskScope scope) {
        this.scope = scope;
        graph = new DiskGraph(scope);
    }

    Result explore() {
        visit(new State(DiskNode.IDS.stream().map(graph::start).toArray(Vertex[]::new), List.of()));
        int depth = 0;
        while (!frontier.isEmpty() && violation.isEmpty()) {
            for (int left = frontier.size(); left > 0 && violation.isEmpty(); left--) {
                expand(frontier.remove());
            }
            depth += frontier.isEmpty() ? 0 : 1;
            if (visited.size() > MAX_STATES) {
                throw new AssertionError(scope + " has too many states at depth " + depth);
            }
        }
        return new Result(scope, visited.size(), graph.size(), depth, reached, violation);
    }

    long confirmMerges() {
        return graph.confirmMerges();
    }

    private void visit(State state) {
        if (visited.putIfAbsent(state.hash(), 0)) {
            frontier.add(state);
        }
    }

    private void expand(State state) {
        for (Vertex node : state.nodes) {
            for (Action action : node.actions) {
                if (allows(state, node.id, action)) {
                    step(state, node.id, action, List.of());
                }
            }
        }
        for (Packet packet : state.waiting) {
            State taken = state.copy();
            taken.waiting.remove(packet);
            deliver(taken, List.of(packet));
        }
        Packet late = state.late;
        if (late != null) {
            boolean isForLostStore = state.node(late.to()).view.store() != state.lateStore;
            note(Milestone.VOTE_FOR_LOST_STORE, isForLostStore && late.isVote());
            note(
                    Milestone.CONFIRMATION_FOR_LOST_STORE,
                    isForLostStore && late.header().report() instanceof Report.SeatConfirmation);
            State taken = state.copy();
            taken.late = null;
            step(taken, late.to(), late, List.of());
        }
    }

    private boolean allows(State state, NodeId id, Action action) {
        return switch (action) {
            // The nodes start alike, so node 1 can be the first to campaign.
            case TIME_OUT, BOOTSTRAP -> state.elections < scope.elections() && (state.elections > 0 || id.value() == 1);
            case PROBE ->
                state.elections < scope.elections() || state.node(id).view.log().isEmpty();
            case PROPOSE -> state.commands == 0;
            case RESTART -> state.elections > 0 && state.restarts < scope.restarts();
            case WIPE ->
                state.elections > 0
                        && state.wipes < scope.wipes()
                        && (scope.has(Option.OPEN_WINDOW)
                                || scope.has(Option.EXPLICIT)
                                || !state.ledger.isInWindow(id, state.nodes));
            case GREET, STOP_WAITING, HEARTBEAT -> true;
        };
    }

    /** Tries each fate of the exchange's next message. */
    private void deliver(State state, List<Packet> pending) {
        if (pending.isEmpty()) {
            visit(state);
            return;
        }
        Packet packet = pending.get(0);
        List<Packet> rest = pending.subList(1, pending.size());
        boolean isHeartbeat = packet.body() instanceof Heartbeat;
        if (!isHeartbeat || state.waiting.stream().noneMatch(other -> sharesLink(packet, other))) {
            step(state, packet.to(), packet, rest);
        }
        boolean isFirstEntry = packet.body() instanceof AppendEntries append
                && append.previous().index() == 0;
        if (isHeartbeat
                || (isFirstEntry && scope.has(Option.LOST_FIRST_ENTRY))
                || packet.isNotice()
                || packet.answersSeatProbe()) {
            deliver(state, rest);
        }
        if (state.late == null && mayBeLate(packet)) {
            deliver(state.delaying(packet), rest);
        }
    }

    private boolean mayBeLate(Packet packet) {
        return (packet.isVote() || packet.answersSeatProbe())
                ? scope.has(Option.LATE_VOTES)
                : scope.has(Option.LATE_ENTRIES) && (waits(packet) || packet.body() instanceof AppendEntriesAccepted);
    }

    private static boolean waits(Packet packet) {
        return packet.body() instanceof RequestVote
                || (packet.body() instanceof AppendEntries append
                        && !append.runs().isEmpty());
    }

    private static boolean sharesLink(Packet one, Packet other) {
        return one.from().equals(other.from()) && one.to().equals(other.to());
    }

    private void step(State state, NodeId id, Stimulus stimulus, List<Packet> rest) {
        State next = state.copy();
        Edge edge;
        try {
            edge = graph.follow(state.node(id), stimulus);
            next.trace = new Trace(state.trace, edge);
            next.nodes[(int) id.value() - 1] = edge.target();
            next.ledger = state.ledger.after(edge, next.nodes, scope);
        } catch (Violation found) {
            report(next, String.valueOf(found.getMessage()));
            return;
        }
        View now = edge.target().view;
        boolean isNewTerm = now.term() != edge.source().view.term();
        next.elections += isNewTerm && now.role() == RaftRole.CANDIDATE ? 1 : 0;
        next.wipes += stimulus == Action.WIPE ? 1 : 0;
        next.restarts += stimulus == Action.RESTART ? 1 : 0;
        next.commands += stimulus == Action.PROPOSE ? 1 : 0;
        noteMilestones(next, edge);
        boolean isLastVictory = now.leads() && !edge.source().view.leads() && next.elections == scope.elections();
        if (now.log().size() > scope.entries()
                || (isLastVictory && scope.has(Option.ENDS_AT_VICTORY))
                || isMirrorImage(next)) {
            return;
        }
        if (isNewTerm || stimulus == Action.RESTART) {
            next.waiting.removeIf(packet -> packet.from().equals(id));
        }
        List<Packet> pending = new ArrayList<>(rest);
        for (Packet packet : edge.sent()) {
            if (waits(packet)) {
                next.waiting.removeIf(other -> sharesLink(packet, other));
                next.waiting.add(packet);
            } else {
                pending.add(packet);
            }
        }
        deliver(next, pending);
    }

    /** Nodes 2 and 3 start alike, so node 2 can be the first of them to enter a term or lose its disk. */
    private static boolean isMirrorImage(State state) {
        View second = state.nodes[1].view;
        View third = state.nodes[2].view;
        return second.term() == 0 && !second.isReplacement() && (third.term() > 0 || third.isReplacement());
    }

    private void noteMilestones(State state, Edge edge) {
        View before = edge.source().view;
        View now = edge.target().view;
        if (now.leads() && !before.leads() && !before.log().isEmpty()) {
            note(
                    Milestone.TOLD_STORE_LEADS,
                    now.origin().heardOf() != 0 && before.named().isEmpty());
            note(Milestone.SECOND_LEADER, state.wipes > 0 && state.ledger.hasCommand());
            note(
                    Milestone.LATE_STARTER_LEADS,
                    now.origin().marked()
                            && !before.named().isEmpty()
                            && !before.named().contains(edge.source().id));
        }
        note(
                Milestone.COMMAND_THEN_ALL_WIPES,
                edge.stimulus() == Action.WIPE && state.wipes == scope.wipes() && state.ledger.hasCommand());
        note(
                Milestone.HALF_COPIED_STORE,
                before.log().isEmpty() && !now.log().isEmpty() && state.ledger.isHalfCopied(now));
        note(Milestone.STORED_EVIDENCE, now.origin().heardOf() != 0);
        note(Milestone.DEMOTED_STORE, now.role() == RaftRole.LEARNER);
        note(
                Milestone.PROMOTED_STORE,
                before.role() == RaftRole.LEARNER
                        && now.role() == RaftRole.FOLLOWER
                        && now.log().size() > before.log().size());
    }

    private void note(Milestone milestone, boolean isReached) {
        if (isReached) {
            reached.add(milestone);
        }
    }

    private void report(State state, String message) {
        if (violation.isPresent() || (scope.has(Option.OPEN_WINDOW) && !message.startsWith(DiskLedger.LOST_COMMAND))) {
            return;
        }
        Deque<String> lines = new ArrayDeque<>(List.of("=> " + message));
        for (Trace at = state.trace; at != null; at = at.earlier) {
            lines.push(at.edge.source().id + " " + at.edge.stimulus() + "; now " + at.edge.target().view);
        }
        violation = Optional.of("\n" + String.join("\n", lines));
    }
}
