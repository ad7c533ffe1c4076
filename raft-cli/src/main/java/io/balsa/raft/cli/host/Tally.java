package io.balsa.raft.cli.host;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Counts the results of an operation on many groups, and keeps the first few errors. */
final class Tally {

    private static final int MAX_ERRORS = 10;

    private final List<String> errors = new ArrayList<>();
    private int succeeded;
    private int failed;

    void succeed(int groups) {
        succeeded += groups;
    }

    void fail(int group, String error) {
        failed++;
        error(error.contains("group " + group + " ") ? error : "group " + group + ": " + error);
    }

    /** Records an error that belongs to no group. */
    void error(String error) {
        if (errors.size() < MAX_ERRORS) {
            errors.add(error);
        }
    }

    /** Adds a host's response, which lists only some of its failures. */
    void add(JsonNode results) {
        succeeded += results.path("succeeded").asInt();
        failed += results.path("failed").asInt() - results.path("failures").size();
        results.path("failures")
                .forEach(failure -> fail(
                        failure.path("group").asInt(), failure.path("error").asString()));
    }

    int succeeded() {
        return succeeded;
    }

    int failed() {
        return failed;
    }

    List<String> errors() {
        return errors;
    }
}
