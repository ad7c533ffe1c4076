package io.balsa.raft.testkit;

import io.balsa.raft.testkit.world.Story;

/** Collects a trace as text, without the messages between servers. */
final class TextStory implements Story {

    private final StringBuilder text = new StringBuilder();
    private long nowNanos;

    @Override
    public void tell(long nanos, String who, String what) {
        nowNanos = nanos;
        tellNow(who, what);
    }

    /** Adds an event at the time of the previous one. */
    void tellNow(String who, String what) {
        text.append(Story.line(nowNanos, who, what)).append(System.lineSeparator());
    }

    String text() {
        return text.toString();
    }
}
