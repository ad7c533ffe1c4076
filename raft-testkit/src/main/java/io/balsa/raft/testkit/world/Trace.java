package io.balsa.raft.testkit.world;

import io.balsa.raft.internal.core.message.Message;
import java.util.Locale;

/** Receives the human-readable trace of a run. */
@FunctionalInterface
public interface Trace {

    /** Records an event of a server or another actor. */
    void log(long nanos, String actor, String what);

    /** Formats an event as a line of text. */
    static String line(long nanos, String actor, String what) {
        return String.format(Locale.ROOT, "%12.6f  %-10s %s", nanos / 1e9, actor, what);
    }

    /** The kinds of message events. */
    enum MessageEvent {
        /** A server sends the message. */
        SENT,
        /** A server receives it. */
        DELIVERED,
        /** The network drops it at random. */
        LOST,
        /** The network will deliver it twice. */
        REPEATED,
        /** A cut link drops it. */
        STOPPED
    }

    /** Records a message event. These are numerous, so most traces ignore them. */
    default void log(long nanos, MessageEvent messageEvent, Message message) {}
}
