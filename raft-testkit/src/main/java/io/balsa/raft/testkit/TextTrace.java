package io.balsa.raft.testkit;

import io.balsa.raft.testkit.world.Trace;

/** Collects a trace as text, without the messages between servers. */
final class TextTrace implements Trace {

    private final StringBuilder text = new StringBuilder();
    private long nowNanos;

    @Override
    public void log(long nanos, String actor, String what) {
        nowNanos = nanos;
        logNow(actor, what);
    }

    /** Adds an event at the time of the previous one. */
    void logNow(String actor, String what) {
        text.append(Trace.line(nowNanos, actor, what)).append(System.lineSeparator());
    }

    String text() {
        return text.toString();
    }
}
