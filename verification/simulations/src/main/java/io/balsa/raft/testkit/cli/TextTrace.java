package io.balsa.raft.testkit.cli;

import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.testkit.world.Trace;
import java.io.PrintWriter;

/** Prints a trace as lines of time, actor and event. */
final class TextTrace implements Trace {

    private final PrintWriter out;
    private final boolean messages;

    TextTrace(PrintWriter out, boolean messages) {
        this.out = out;
        this.messages = messages;
    }

    @Override
    public void log(long nanos, String actor, String what) {
        out.println(Trace.line(nanos, actor, what));
    }

    @Override
    public void log(long nanos, MessageEvent messageEvent, Message message) {
        if (messages) {
            switch (messageEvent) {
                case SENT -> log(nanos, "server " + message.from().value(), "says " + message);
                case DELIVERED -> log(nanos, "server " + message.to().value(), "hears " + message);
                case LOST -> log(nanos, "network", "loses " + message);
                case REPEATED -> log(nanos, "network", "redelivers " + message);
                case STOPPED -> log(nanos, "network", "drops at a partition " + message);
            }
        }
    }
}
