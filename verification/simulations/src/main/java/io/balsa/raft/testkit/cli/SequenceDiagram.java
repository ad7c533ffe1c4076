package io.balsa.raft.testkit.cli;

import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.testkit.world.Trace;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;

/** Renders the end of a run as a Mermaid sequence diagram. */
final class SequenceDiagram implements Trace {

    private final Deque<String> lines = new ArrayDeque<>();
    private final int servers;
    private final int maxEvents;

    /**
     * Creates a diagram for this many servers.
     *
     * @param maxEvents the number of final events to show
     */
    SequenceDiagram(int servers, int maxEvents) {
        this.servers = servers;
        this.maxEvents = maxEvents;
    }

    @Override
    public void log(long nanos, String actor, String what) {
        String server = actor.startsWith("server ") ? "S" + actor.substring("server ".length()) : "";
        String over = server.isEmpty() ? "S1" + (servers > 1 ? ",S" + servers : "") : server;
        add("Note over " + over + ": " + time(nanos) + " " + clean(server.isEmpty() ? actor + ": " + what : what));
    }

    @Override
    public void log(long nanos, MessageEvent messageEvent, Message message) {
        String arrow = switch (messageEvent) {
            case DELIVERED -> "->>";
            case LOST, STOPPED -> "-x";
            case SENT, REPEATED -> "";
        };
        if (!arrow.isEmpty()) {
            add("S" + message.from().value() + arrow + "S" + message.to().value() + ": " + time(nanos) + " "
                    + clean(message.toString()));
        }
    }

    private static String time(long nanos) {
        return String.format(Locale.ROOT, "%.6f", nanos / 1e9);
    }

    /** Removes Mermaid's special characters, and the sender and receiver, which the arrow shows. */
    private static String clean(String text) {
        return text.replaceAll("from=n?\\d+, to=n?\\d+(, )?", "").replaceAll("[;#\\r\\n]", ",");
    }

    private void add(String line) {
        lines.add(line);
        if (lines.size() > maxEvents) {
            lines.remove();
        }
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("sequenceDiagram\n");
        for (int server = 1; server <= servers; server++) {
            text.append("    participant S").append(server).append('\n');
        }
        lines.forEach(line -> text.append("    ").append(line).append('\n'));
        return text.toString();
    }
}
