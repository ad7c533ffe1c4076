package io.balsa.raft.testkit.membership;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.event.CustomEvent;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.MemberEvent;
import io.balsa.raft.event.RaftEvent;
import io.balsa.raft.testkit.oracle.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Compares the decision events of one process with the changes that its policy appended (N9). Events arrive on a real
 * thread, so they are compared only when the process ends, and never influence the run.
 */
final class DecisionEvents {

    final EventEmitter events;

    private final List<String> expected = new ArrayList<>();
    private final Queue<String> emitted = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private boolean subscribed;

    DecisionEvents(NodeId id) {
        events = new EventEmitter(id);
    }

    /** Only a leader decides, so the other processes need no thread. */
    void subscribe() {
        if (!subscribed) {
            subscribed = true;
            var unused = events.subscribe(EventLevel.INFO, 1 << 12, this::onEvent);
        }
    }

    private void onEvent(RaftEvent event) {
        if (event instanceof MemberEvent.Decided decided && !decided.reason().isBlank()) {
            emitted.add(decided.action() + " " + decided.member().id());
        } else if (event instanceof CustomEvent) {
            drained.complete(null);
        }
    }

    void expect(String action, NodeId member) {
        expected.add(action + " " + member);
    }

    Optional<Violation> check() {
        if (subscribed) {
            events.emitCustom("end", Map.of());
            drained.orTimeout(10, TimeUnit.MINUTES).join();
        }
        events.close();
        return emitted.stream()
                        .sorted()
                        .toList()
                        .equals(expected.stream().sorted().toList())
                ? Optional.empty()
                : Optional.of(
                        new Violation("N9", events.nodeId() + " decided " + expected + ", but reported " + emitted));
    }
}
