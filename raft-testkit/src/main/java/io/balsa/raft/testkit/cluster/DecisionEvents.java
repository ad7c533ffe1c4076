package io.balsa.raft.testkit.cluster;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.EventLogger;
import io.balsa.raft.event.MemberEvent;
import io.balsa.raft.event.RaftEvent;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Compares the decision events of one process with the changes that its policy appended (N9). Events arrive on a real
 * thread, so they are compared only when the process ends, and never influence the run.
 */
final class DecisionEvents implements EventLogger {

    final EventEmitter events;

    private final List<String> expected = new ArrayList<>();
    private final Queue<String> emitted = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private boolean subscribed;

    DecisionEvents(NodeId id) {
        events = new EventEmitter(id);
    }

    /** Starts to collect events, which takes a thread. Only leaders make decisions, so only they call this. */
    void subscribe() {
        if (!subscribed) {
            subscribed = true;
            var _ = events.add(this);
        }
    }

    @Override
    public EventLevel level() {
        return EventLevel.INFO;
    }

    @Override
    public void log(RaftEvent event) {
        if (event instanceof MemberEvent.Decided decided && !decided.reason().isBlank()) {
            emitted.add(decided.action() + " " + decided.member().id());
        }
    }

    /** Called on the event thread after the last event. */
    @Override
    public void close() {
        drained.complete(null);
    }

    void expect(String action, NodeId member) {
        expected.add(action + " " + member);
    }

    /** Ends the event thread, and compares the events with the changes. */
    void check() {
        events.close();
        if (subscribed) {
            drained.orTimeout(10, TimeUnit.MINUTES).join();
        }
        if (!emitted.stream()
                .sorted()
                .toList()
                .equals(expected.stream().sorted().toList())) {
            throw new Violation("N9", events.nodeId() + " decided " + expected + ", but reported " + emitted);
        }
    }
}
