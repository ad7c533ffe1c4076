package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.examples.kvstore.protocol.HttpUrls;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.text.Numbers;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The query string of a request. Reads ignore unknown parameters, such as cache busters; writes call {@link #allowOnly}.
 * Netty's decoder does not split it, because it drops a parameter without a name, so {@code POST /flush?=} would pass (ADR 214).
 *
 * @param parameters still percent-encoded; the last value of a repeated name
 * @param names in order of appearance, with repetitions
 */
record Query(Map<String, String> parameters, List<String> names) {

    private static final Query NONE = new Query(Map.of(), List.of());

    static Query of(URI target) {
        String query = target.getRawQuery();
        if (query == null) {
            return NONE;
        }
        Map<String, String> parameters = new HashMap<>();
        List<String> names = new ArrayList<>();
        for (String parameter : query.split("&", -1)) {
            if (!parameter.isEmpty()) {
                String[] parts = parameter.split("=", 2);
                names.add(parts[0]);
                parameters.put(parts[0], parts.length < 2 ? "" : parts[1]);
            }
        }
        return new Query(parameters, names);
    }

    /** Refuses unknown and repeated parameters with 400. */
    void allowOnly(List<String> allowed) {
        for (String name : names) {
            if (!allowed.contains(name)) {
                throw new HttpProblem(
                        400,
                        "unknown parameter '" + name + "'; this request takes "
                                + (allowed.isEmpty() ? "none" : "only " + String.join(" and ", allowed)));
            }
            if (names.indexOf(name) != names.lastIndexOf(name)) {
                throw new HttpProblem(400, "the parameter '" + name + "' is given more than once");
            }
        }
    }

    /** Returns a parameter that is decoded like a key, or {@code otherwise} if it is absent or empty. */
    String text(String name, String otherwise) {
        String encoded = parameters.getOrDefault(name, "");
        try {
            return encoded.isEmpty() ? otherwise : HttpUrls.decodeKey(encoded);
        } catch (IllegalArgumentException e) {
            throw new HttpProblem(400, name + ": " + e.getMessage());
        }
    }

    /**
     * Returns whether {@code format=json} asks for the value to be wrapped in a JSON object. The content type cannot
     * select this, because the value itself may be a JSON document.
     */
    boolean wantsJson() {
        String format = parameters.get("format");
        if (format != null && !format.equals("json")) {
            throw new HttpProblem(400, "format must be json, not '" + format + "'; without it, the body is the value");
        }
        return format != null;
    }

    OptionalLong number(String name) {
        String text = parameters.get(name);
        if (text == null) {
            return OptionalLong.empty();
        }
        long number;
        try {
            number = Numbers.parseLong(text);
        } catch (IllegalArgumentException e) {
            number = -1;
        }
        if (number < 0) {
            throw new HttpProblem(400, name + " must be a number, not '" + text + "'");
        }
        return OptionalLong.of(number);
    }
}
