package io.balsa.raft.explore;

import io.balsa.raft.explore.Scope.Budget;
import io.balsa.raft.explore.ServerGraph.Transition;
import io.balsa.raft.explore.ServerGraph.View;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes the successors of a cluster state.
 *
 * <p>A state is an array: the state of each server, the history, the budgets used, and then the sorted messages in
 * flight. A step that changes no server and sends nothing is skipped: it only consumes a message or a budget, so
 * everything reachable after it is also reachable without it. A reply is dropped if its term is below its receiver's
 * durable term and it has no effect now. The exploration assumes, without checking, that such a reply would have no
 * effect later either.
 */
final class Steps {

    /** Receives a successor state and its hash. */
    interface Visitor {
        void visit(int[] next, long hash);
    }

    private static final int BITS_PER_BUDGET = 4;
    private static final int REMOVE_NO_MESSAGE = -1;

    private final Scope scope;
    private final int servers;
    private final int historyAt;
    private final int budgetsAt;
    private final int messagesAt;
    private final LogTree logs = new LogTree();
    private final List<Renaming> renamings;
    private final Messages messages;
    private final Histories histories;
    private final SafetyChecks properties;
    private final ServerGraph[] graphs;
    private final long[] sums;
    // The step that is being taken, kept to describe a violation.
    private int server;
    private int event;
    private boolean duplicated;

    Steps(Scope scope) {
        this.scope = scope;
        servers = scope.servers();
        historyAt = servers;
        budgetsAt = servers + 1;
        messagesAt = servers + 2;
        renamings = scope.isSymmetric() ? Renaming.all(servers) : List.of(Renaming.identity(servers));
        messages = new Messages(renamings);
        histories = new Histories(logs, renamings);
        properties = new SafetyChecks(scope, logs, histories, messages);
        graphs = new ServerGraph[servers];
        for (int i = 0; i < servers; i++) {
            graphs[i] = new ServerGraph(i + 1, scope, logs, messages, renamings);
        }
        sums = new long[renamings.size()];
    }

    /** The initial state. */
    int[] start() {
        return new int[messagesAt];
    }

    /** The number of distinct single-server states. */
    int serverStates() {
        return Arrays.stream(graphs).mapToInt(ServerGraph::size).sum();
    }

    /** See {@link ServerGraph#confirmMerges}. */
    long confirmMerges() {
        return Arrays.stream(graphs).mapToLong(ServerGraph::confirmMerges).sum();
    }

    /** The highest number of committed entries in any state. */
    int mostCommitted() {
        return histories.mostCommitted();
    }

    /** The highest number of terms with a leader in any state. */
    int mostLeaders() {
        return histories.mostLeaders();
    }

    /** The number of distinct messages. */
    int messages() {
        return messages.size();
    }

    /**
     * Reports every successor of a state.
     *
     * @throws Violation if a step breaks an invariant
     */
    void forEachSuccessor(int[] state, Visitor visitor) {
        for (int i = 0; i < servers; i++) {
            properties.set(i, graphs[i].view(state[i]));
        }
        for (server = 0; server < servers; server++) {
            ServerGraph graph = graphs[server];
            boolean leads = graph.view(state[server]).leads();
            for (int local : graph.localEvents(state[server])) {
                event = local;
                duplicated = false;
                Budget budget = budgetOf(local, leads);
                boolean isInProposalOrder =
                        !Event.isProposal(local) || Event.proposalOf(local) == used(state, Budget.PROPOSALS) + 1;
                if (isInProposalOrder && (budget == null || used(state, budget) < scope.bound(budget))) {
                    step(state, REMOVE_NO_MESSAGE, budget, visitor);
                }
            }
        }
        for (int at = messagesAt; at < state.length; at++) {
            if (at == messagesAt || state[at] != state[at - 1]) {
                server = (int) messages.get(state[at]).to().value() - 1;
                event = Event.arrival(state[at]);
                duplicated = false;
                step(state, at, null, visitor);
                if (used(state, Budget.DUPLICATES) < scope.bound(Budget.DUPLICATES)) {
                    duplicated = true;
                    step(state, REMOVE_NO_MESSAGE, Budget.DUPLICATES, visitor);
                }
            }
        }
    }

    private static @Nullable Budget budgetOf(int event, boolean leads) {
        if (Event.isProposal(event)) {
            return Budget.PROPOSALS;
        }
        return switch (event) {
            case Event.CRASH -> Budget.CRASHES;
            case Event.TIMEOUT -> leads ? Budget.LEADER_TIMEOUTS : Budget.ELECTIONS;
            default -> null;
        };
    }

    private int used(int[] state, Budget budget) {
        return (state[budgetsAt] >>> (BITS_PER_BUDGET * budget.position())) & ((1 << BITS_PER_BUDGET) - 1);
    }

    private void step(int[] state, int removedAt, @Nullable Budget budget, Visitor visitor) {
        ServerGraph graph = graphs[server];
        Transition transition = graph.transition(state[server], event);
        if (transition.changesNothing(state[server])) {
            return;
        }
        View before = graph.view(state[server]);
        View after = graph.view(transition.target());
        properties.set(server, after);
        int historyId = properties.check(server, before, state[historyAt]);
        for (int message : transition.sent()) {
            properties.checkSent(server, message);
        }
        properties.set(server, before);

        int[] next = new int[state.length + transition.sent().length];
        System.arraycopy(state, 0, next, 0, messagesAt);
        next[server] = transition.target();
        next[historyAt] = historyId;
        next[budgetsAt] += budget == null ? 0 : 1 << (BITS_PER_BUDGET * budget.position());
        int size = messagesAt;
        boolean newTerm = after.durableTerm() > before.durableTerm();
        for (int at = messagesAt; at < state.length; at++) {
            if (at != removedAt && !(newTerm && isObsoleteReply(state[at], next))) {
                next[size++] = state[at];
            }
        }
        for (int message : transition.sent()) {
            if (!isObsoleteReply(message, next)) {
                next[size++] = message;
            }
        }
        Arrays.sort(next, messagesAt, size);
        int[] reached = size == next.length ? next : Arrays.copyOf(next, size);
        visitor.visit(reached, hash(reached));
    }

    /** Whether a message is a reply that has no effect, from a term below its receiver's durable term. */
    private boolean isObsoleteReply(int message, int[] state) {
        int receiver = (int) messages.get(message).to().value() - 1;
        int receiverState = state[receiver];
        return messages.isReply(message)
                && messages.get(message).term()
                        < graphs[receiver].view(receiverState).durableTerm()
                && graphs[receiver]
                        .transition(receiverState, Event.arrival(message))
                        .changesNothing(receiverState);
    }

    /** The hash of a state, which is invariant under permutations of servers that started in the same state. */
    long hash(int[] state) {
        Arrays.fill(sums, 0);
        histories.hashes().addTo(sums, state[historyAt]);
        for (int i = 0; i < servers; i++) {
            graphs[i].hashes().addTo(sums, state[i]);
        }
        for (int at = messagesAt; at < state.length; at++) {
            messages.hashes().addTo(sums, state[at]);
        }
        long used = Hashing.of(state[budgetsAt]);
        long least = Long.MAX_VALUE;
        for (long sum : sums) {
            least = Math.min(least, Hashing.of(sum + used));
        }
        return least;
    }

    /** Describes the last step that was taken or attempted. */
    String describeLastStep() {
        return "n" + (server + 1) + " " + Event.describe(event, messages)
                + (duplicated ? ", and a duplicate stays in flight" : "");
    }

    /** Describes the server that took the last step, in the given state. */
    String describeLastServer(int[] state) {
        return graphs[server].describe(state[server]);
    }
}
