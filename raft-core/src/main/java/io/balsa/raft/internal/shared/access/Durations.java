package io.balsa.raft.internal.shared.access;

import java.util.ArrayList;
import java.util.List;

/**
 * Passes the durations that a node or all replicas of a host measure to a metrics registry, which keeps the histograms (ADR 168).
 * Thread-safe.
 */
public final class Durations {

    /** What was timed. */
    public enum Kind {
        /** A run of entries, from its append until it is known to be committed. */
        COMMIT,
        /** A run of entries, from its append until it is applied. */
        APPLY,
        /** A log write, from its submission until it is durable. */
        SYNC,
        /** A linearizable or lease read, from its request until it is served or fails. */
        READ,
        /** A snapshot, from the start of its writing until it is durable. */
        SNAPSHOT
    }

    /** Receives durations. The agents call it concurrently, so it must be thread-safe, and must neither block nor throw. */
    public interface Listener {
        void onDuration(Kind kind, long nanos);
    }

    private volatile List<Listener> listeners = List.of();

    /** Creates an instance without listeners. */
    public Durations() {}

    public synchronized void add(Listener listener) {
        List<Listener> changed = new ArrayList<>(listeners);
        changed.add(listener);
        listeners = changed;
    }

    public synchronized void remove(Listener listener) {
        List<Listener> changed = new ArrayList<>(listeners);
        changed.remove(listener);
        listeners = changed;
    }

    public List<Listener> listeners() {
        return List.copyOf(listeners);
    }

    public boolean hasListeners() {
        return !listeners.isEmpty();
    }

    public void report(Kind kind, long nanos) {
        List<Listener> current = listeners;
        for (int i = 0; i < current.size(); i++) { // an iterator would allocate
            current.get(i).onDuration(kind, nanos);
        }
    }
}
