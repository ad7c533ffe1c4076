package io.balsa.raft.cli.store;

import io.balsa.raft.remote.admin.json.StrictJson;

/** A row's line of JSON, built field by field. Passing each row through the mapper would take a quarter of the command's time. */
final class RowLine {

    private final StringBuilder line = new StringBuilder(256);

    /** Adds a field whose value is JSON already. Its name must need no escapes. */
    void putJson(String name, String json) {
        begin(name).append(json);
    }

    void putString(String name, String text) {
        if (needsEscapes(text)) {
            putJson(name, StrictJson.line(text));
        } else {
            begin(name).append('"').append(text).append('"');
        }
    }

    /** Ends the line, which must have a field. */
    String end() {
        return line.append('}').toString();
    }

    private StringBuilder begin(String name) {
        return line.append(line.isEmpty() ? '{' : ',').append('"').append(name).append("\":");
    }

    private static boolean needsEscapes(String text) {
        for (int at = 0; at < text.length(); at++) {
            char c = text.charAt(at);
            if (c < ' ' || c == '"' || c == '\\') {
                return true;
            }
        }
        return false;
    }
}
