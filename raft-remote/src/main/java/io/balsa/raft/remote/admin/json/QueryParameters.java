package io.balsa.raft.remote.admin.json;

import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.text.Numbers;

/** Parses the values of the admin API's query parameters. */
public final class QueryParameters {

    private QueryParameters() {}

    /** Parses a non-negative whole number, or refuses the request with status 400. */
    public static long number(String name, String text) {
        long number;
        try {
            number = Numbers.parseLong(text);
        } catch (IllegalArgumentException _) {
            number = -1;
        }
        if (number < 0) {
            throw new HttpProblem(400, name + " must be a number, not '" + text + "'");
        }
        return number;
    }
}
