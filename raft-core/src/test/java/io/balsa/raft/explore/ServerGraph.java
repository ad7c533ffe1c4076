package io.balsa.raft.explore;

import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.storage.HardState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The graph of single-server states and their transitions. Each transition is computed once, however many cluster
 * states contain it. A core cannot be copied, so a state is stored as a path of events from the start, and is rebuilt
 * by replaying that path. States with the same {@link CanonicalText} are merged.
 */
final class ServerGraph {

    /** A server's next state, and the messages that it sends in the transition. */
    static final class Transition {
        private final int target;
        private final int[] sent;

        Transition(int target, int[] sent) {
            this.target = target;
            this.sent = sent;
        }

        int target() {
            return target;
        }

        /** The caller must not modify the result. */
        int[] sent() {
            return sent;
        }

        boolean changesNothing(int source) {
            return target == source && sent.length == 0;
        }
    }

    /** The part of a server's state that {@link SafetyChecks} checks; logs are numbers in the {@link LogTree}. */
    record View(RaftRole role, long term, long commit, int written, int durable, long durableTerm) {
        boolean leads() {
            return role == RaftRole.LEADER;
        }

        boolean leads(long ofTerm) {
            return leads() && term == ofTerm;
        }
    }

    /** The path to a state, and its observable part. */
    private static final class State {
        private final int parent;
        private final int event;
        private final View view;
        private final int[] localEvents;

        State(int parent, int event, View view, int[] localEvents) {
            this.parent = parent;
            this.event = event;
            this.view = view;
            this.localEvents = localEvents;
        }
    }

    /** A transition that led to a state that was already known, and was merged with it. */
    private record Merge(int parent, int event, int known) {}

    private static final int NO_PARENT = -1;

    private final int number;
    private final Scope scope;
    private final LogTree logs;
    private final Messages messages;
    private final Renaming identity;
    private final ItemHashes hashes;
    private final List<State> states = new ArrayList<>();
    private final Map<String, Integer> numbers = new HashMap<>();
    private final List<Transition> transitions = new ArrayList<>();
    private final List<Merge> merges = new ArrayList<>();
    private final LongTable transitionOf = new LongTable(); // by state and event

    ServerGraph(int number, Scope scope, LogTree logs, Messages messages, List<Renaming> renamings) {
        this.number = number;
        this.scope = scope;
        this.logs = logs;
        this.messages = messages;
        identity = renamings.get(0);
        hashes = new ItemHashes(renamings);
        numberOf(new Server(number, scope, logs), NO_PARENT, 0);
    }

    int size() {
        return states.size();
    }

    View view(int state) {
        return states.get(state).view;
    }

    /** The events that are possible without a message. */
    int[] localEvents(int state) {
        return states.get(state).localEvents;
    }

    /** The hashes of all states. */
    ItemHashes hashes() {
        return hashes;
    }

    /**
     * Returns the effect of an event on a state.
     *
     * @throws Violation if the server breaks a single-server invariant
     */
    Transition transition(int state, int event) {
        long key = ((long) state << 32) | event;
        long known = transitionOf.get(key);
        if (known != LongTable.NONE) {
            return transitions.get((int) known);
        }
        Transition computed = computeTransition(state, event);
        transitionOf.putIfAbsent(key, transitions.size());
        transitions.add(computed);
        return computed;
    }

    private Transition computeTransition(int state, int event) {
        Server server = replay(state);
        int[] sent = handle(server, event);
        return new Transition(numberOf(server, state, event), sent);
    }

    private int[] handle(Server server, int event) {
        try {
            server.handle(event, messages);
        } catch (RuntimeException | AssertionError e) {
            throw e instanceof Violation violation ? violation : new Violation("the core threw " + e, e);
        }
        return server.takeSent().stream()
                .filter(message -> scope.hasHeartbeats() || !Messages.isHeartbeat(message))
                .mapToInt(messages::numberOf)
                .toArray();
    }

    /**
     * Checks that merging states with the same text was sound: on every path to a state, each local event and each
     * message ever sent to the server has the same effect.
     *
     * @return the number of effects compared
     */
    long confirmMerges() {
        long compared = 0;
        for (Merge merge : List.copyOf(merges)) {
            for (int event : eventsOf(merge.known)) {
                String expected = effectOn(merge.known, event);
                if (!effectOn(merge, event).equals(expected)) {
                    throw new Violation("n" + number + " " + Event.describe(event, messages)
                            + ": the effect depends on the path to " + describe(merge.known));
                }
                compared++;
            }
        }
        return compared;
    }

    /**
     * Describes the event's effect on the merged state. A violation counts as an effect and is not thrown, because the
     * event may be a message that could never arrive in this state.
     */
    private String effectOn(Merge merge, int event) {
        Server server = replay(merge.parent);
        server.handle(merge.event, messages);
        server.takeSent();
        try {
            int[] sent = handle(server, event);
            return Arrays.toString(sent) + numbers.get(server.canonicalText(identity));
        } catch (Violation violation) {
            return violation.toString();
        }
    }

    private String effectOn(int state, int event) {
        try {
            Transition transition = transition(state, event);
            return Arrays.toString(transition.sent) + transition.target;
        } catch (Violation violation) {
            return violation.toString();
        }
    }

    private int[] eventsOf(int state) {
        return IntStream.concat(
                        Arrays.stream(localEvents(state)),
                        IntStream.range(0, messages.size())
                                .filter(message -> messages.get(message).to().value() == number)
                                .map(Event::arrival))
                .toArray();
    }

    private Server replay(int state) {
        Deque<Integer> path = new ArrayDeque<>();
        for (int at = state; states.get(at).parent != NO_PARENT; at = states.get(at).parent) {
            path.push(states.get(at).event);
        }
        Server server = new Server(number, scope, logs);
        path.forEach(event -> server.handle(event, messages));
        server.takeSent();
        return server;
    }

    private int numberOf(Server server, int parent, int event) {
        String text = server.canonicalText(identity);
        Integer known = numbers.putIfAbsent(text, states.size());
        if (known != null) {
            merges.add(new Merge(parent, event, known));
            return known;
        }
        hashes.add(renaming -> "server " + server.canonicalText(renaming));
        View view = new View(
                server.core().role(),
                server.core().currentTerm(),
                server.core().commitIndex(),
                logs.of(server.written()),
                logs.of(server.durable()),
                server.durable().hardState().currentTerm());
        states.add(new State(parent, event, view, localEventsOf(server)));
        return states.size() - 1;
    }

    private int[] localEventsOf(Server server) {
        List<Integer> events = new ArrayList<>();
        for (int writes = 1; writes <= server.pendingWrites(); writes++) {
            events.add(Event.sync(writes));
        }
        if (server.hasUnprocessedInputs()) {
            events.add(Event.PROCESS_READY);
        }
        boolean leads = server.core().role() == RaftRole.LEADER;
        if (leads || server.core().currentTerm() < scope.maxTerm()) {
            events.add(Event.TIMEOUT);
        }
        if (server.canLoseLeaderContact()) {
            events.add(Event.MIN_TIMEOUT_PASSED);
        }
        for (int command = 1; leads && command <= scope.bound(Scope.Budget.PROPOSALS); command++) {
            events.add(Event.proposal(command));
        }
        events.add(Event.CRASH);
        return events.stream().mapToInt(Integer::intValue).toArray();
    }

    /** Summarizes a state. */
    String describe(int state) {
        Server server = replay(state);
        View view = view(state);
        HardState onDisk = server.durable().hardState();
        return "n" + number + " " + view.role + " of term " + view.term + " " + logs.text(view.written) + " committed "
                + view.commit + ", on disk term " + onDisk.currentTerm() + " vote "
                + onDisk.votedFor().map(Object::toString).orElse("-") + " " + logs.text(view.durable);
    }
}
