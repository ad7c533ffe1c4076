package io.balsa.raft.internal.host;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.host.LeaderPlan.Load;
import io.balsa.raft.internal.host.SurveyRecord.Answer;
import io.balsa.raft.internal.runtime.agent.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Asks all connected hosts how many groups they lead, and lets one host balance at a time (ADR 103). Thread-safe.
 *
 * <p>A survey succeeds only if no host is busy; otherwise it starts over at the next tick. A host is busy from the success of its
 * survey until shortly after {@link #release}. Of two hosts that survey at once, the one with the higher id starts over.
 */
final class LoadSurvey {

    /** Hosts that have not answered within this many election timeouts are left out. */
    private static final int PATIENCE_TIMEOUTS = 2;

    /** Staying busy for an election timeout divided by this spoils the surveys that saw only a part of the moves. */
    private static final int LINGER_DIVISOR = 10;

    /** Reports no load: counting it visits every group, and a waiting host asks again with each beat. */
    private static final Answer BUSY = new Answer(true, new Load(0, Set.of()), List.of());

    private enum Phase {
        IDLE,
        WAITING,
        ASKING,
        BALANCING
    }

    private final NodeId self;
    private final Clock clock;
    private final long timeoutNanos;
    private final Supplier<Load> ownLoad;
    private final Supplier<List<NodeId>> peers;
    private final BiConsumer<NodeId, SurveyRecord> sender;
    private final SortedMap<NodeId, List<NodeId>> unanswered = new TreeMap<>(); // with the route to each
    private final SortedMap<NodeId, Load> loads = new TreeMap<>();
    private CompletableFuture<Map<NodeId, Load>> result = new CompletableFuture<>();
    private Phase phase = Phase.IDLE;
    private long survey;
    private long deadlineNanos;
    private long busyUntilNanos;

    /** @param peers the live peers that answer surveys */
    LoadSurvey(
            NodeId self,
            Clock clock,
            long timeoutNanos,
            Supplier<Load> ownLoad,
            Supplier<List<NodeId>> peers,
            BiConsumer<NodeId, SurveyRecord> sender) {
        this.self = self;
        this.clock = clock;
        this.timeoutNanos = timeoutNanos;
        this.ownLoad = ownLoad;
        this.peers = peers;
        this.sender = sender;
        busyUntilNanos = clock.nanoTime();
        survey = busyUntilNanos; // differs from the surveys before a restart
    }

    /** Completes with the other hosts' loads when it is this host's turn. Call {@link #release} before the next one. */
    CompletableFuture<Map<NodeId, Load>> begin() {
        CompletableFuture<Map<NodeId, Load>> future = new CompletableFuture<>();
        synchronized (this) {
            result = future;
            askPeers();
        }
        completeIfDone();
        return future;
    }

    private void askPeers() {
        phase = Phase.ASKING;
        survey++;
        deadlineNanos = clock.nanoTime() + PATIENCE_TIMEOUTS * timeoutNanos;
        unanswered.clear();
        loads.clear();
        askThrough(List.of(self), peers.get());
    }

    private void askThrough(List<NodeId> route, List<NodeId> hosts) {
        for (NodeId host : hosts) {
            if (!host.equals(self) && !loads.containsKey(host) && !unanswered.containsKey(host)) {
                List<NodeId> longer =
                        Stream.concat(route.stream(), Stream.of(host)).toList();
                unanswered.put(host, longer);
                ask(longer);
            }
        }
    }

    private void ask(List<NodeId> route) {
        sender.accept(route.get(1), new SurveyRecord(survey, route, Optional.empty()));
    }

    /** Called with each beat. Repeats questions, because a record may be lost. */
    void tick() {
        synchronized (this) {
            if (phase == Phase.WAITING) {
                askPeers();
            } else if (phase == Phase.ASKING && clock.nanoTime() - deadlineNanos >= 0) {
                unanswered.clear();
            } else if (phase == Phase.ASKING) {
                List.copyOf(unanswered.values()).forEach(this::ask);
            }
        }
        completeIfDone();
    }

    /** Relays the record, answers it or takes its answer, according to this host's place on its route. */
    void onRecord(NodeId from, SurveyRecord record) {
        List<NodeId> route = record.route();
        int place = route.indexOf(self);
        int direction = record.answer().isPresent() ? -1 : 1;
        if (place < 0 || !route.contains(from) || route.indexOf(from) != place - direction) {
            return;
        }
        if (place + direction >= 0 && place + direction < route.size()) {
            sender.accept(route.get(place + direction), record);
        } else if (record.answer().isPresent()) {
            onAnswer(record, record.answer().get());
            completeIfDone();
        } else {
            Answer answer = isBusyFor(route.getFirst()) ? BUSY : new Answer(false, ownLoad.get(), peers.get());
            sender.accept(from, new SurveyRecord(record.survey(), route, Optional.of(answer)));
        }
    }

    private synchronized boolean isBusyFor(NodeId asker) {
        if (phase == Phase.ASKING && asker.compareTo(self) < 0) {
            phase = Phase.WAITING;
        }
        return phase == Phase.ASKING || phase == Phase.BALANCING || clock.nanoTime() - busyUntilNanos < 0;
    }

    private synchronized void onAnswer(SurveyRecord record, Answer answer) {
        NodeId host = record.route().getLast();
        if (phase != Phase.ASKING || record.survey() != survey || unanswered.remove(host) == null) {
            return;
        }
        if (answer.busy()) {
            phase = Phase.WAITING;
        } else {
            loads.put(host, answer.load());
            askThrough(record.route(), answer.peers());
        }
    }

    /** Completes the future outside the lock, because its callbacks start transfers. */
    private void completeIfDone() {
        CompletableFuture<Map<NodeId, Load>> future;
        Map<NodeId, Load> found;
        synchronized (this) {
            if (phase != Phase.ASKING || !unanswered.isEmpty()) {
                return;
            }
            phase = Phase.BALANCING;
            future = result;
            found = new TreeMap<>(loads);
        }
        future.complete(found);
    }

    /** Ends this host's turn. */
    synchronized void release() {
        phase = Phase.IDLE;
        busyUntilNanos = clock.nanoTime() + timeoutNanos / LINGER_DIVISOR;
    }

    /** Fails a survey that is under way. */
    void abort(Throwable cause) {
        CompletableFuture<?> future;
        synchronized (this) {
            future = result;
        }
        future.completeExceptionally(cause);
    }
}
