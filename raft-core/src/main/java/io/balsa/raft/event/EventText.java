package io.balsa.raft.event;

/** The text form of an event without time and level: {@code node=1 leader_changed old_leader=0 new_leader=2}. */
final class EventText {

    private EventText() {}

    static String of(RaftEvent event) {
        StringBuilder out = new StringBuilder(128);
        out.append("node=").append(event.nodeId().value()).append(' ').append(event.name());
        event.fields()
                .forEach((name, value) ->
                        appendValue(out.append(' ').append(name).append('='), value));
        event.origin().source().ifPresent(source -> out.append(" source=").append(source));
        return out.toString();
    }

    private static void appendValue(StringBuilder out, Object value) {
        String text = String.valueOf(value);
        if (text.isEmpty() || text.chars().anyMatch(c -> c <= ' ' || c == '"')) {
            Json.writeText(out, text);
        } else {
            out.append(text);
        }
    }
}
