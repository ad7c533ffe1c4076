package io.balsa.raft.remote.admin;

import io.balsa.raft.remote.http.HttpProblem;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parsed path of an admin request.
 *
 * @param kind the resource
 * @param id the member in it, or 0
 */
record AdminRoute(Kind kind, long id) {

    static final String PREFIX = "/admin/";
    static final String IF_INDEX = "ifIndex";
    static final String CONSISTENCY = "consistency";
    static final String JOB = "job";
    static final String AFTER = "after";
    static final String TERM = "term";

    /** The admin resources. */
    enum Kind {
        MEMBERS("members", "GET, POST"),
        MEMBER("members/{id}", "DELETE"),
        PROMOTE("members/{id}/promote", "POST"),
        DEMOTE("members/{id}/demote", "POST"),
        ADDRESS("members/{id}/address", "POST"),
        PRIORITY("members/{id}/priority", "POST"),
        PAUSE("policy/pause", "POST"),
        RESUME("policy/resume", "POST"),
        TRANSFER("transfer", "POST"),
        FEATURES("features", "GET, POST"),
        ACCEPT("divergence/accept", "POST"),
        SKIP("skip", "POST"),
        SNAPSHOT("snapshot", "GET, POST"),
        EXPORT("snapshot/export", "GET"),
        LOG("log", "GET"),
        DIGEST("digest", "POST, DELETE");

        private final Pattern path;
        private final String methods;

        Kind(String path, String methods) {
            this.path = Pattern.compile(path.replace("{id}", "([^/]*)"));
            this.methods = methods;
        }

        /** The value of the Allow header. */
        String methods() {
            return methods;
        }

        boolean knows(String method) {
            return List.of(methods.split(", ", -1)).contains(method);
        }

        /** The query parameters that a request with this method may have. */
        List<String> parameters(String method) {
            return switch (this) {
                case MEMBERS -> method.equals("POST") ? List.of(IF_INDEX) : List.of();
                case MEMBER, PROMOTE, DEMOTE, ADDRESS, PRIORITY -> List.of(IF_INDEX);
                case EXPORT -> List.of(CONSISTENCY);
                case LOG -> List.of(AFTER, TERM);
                case DIGEST -> List.of(JOB);
                case PAUSE, RESUME, TRANSFER, FEATURES, ACCEPT, SKIP, SNAPSHOT -> List.of();
            };
        }
    }

    static AdminRoute of(String path) {
        String below = path.replaceFirst("^" + PREFIX, "");
        for (Kind kind : Kind.values()) {
            Matcher match = kind.path.matcher(below);
            if (match.matches()) {
                return new AdminRoute(kind, match.groupCount() == 0 ? 0 : parseId(match.group(1)));
            }
        }
        throw new HttpProblem(
                404,
                "unknown route; /admin/ has members, members/{id}, members/{id}/promote, demote, address"
                        + " and priority, bootstrap, policy/pause and resume, transfer, features, divergence/accept,"
                        + " skip, digest, log, snapshot and snapshot/export");
    }

    private static long parseId(String text) {
        if (!text.matches("[1-9]\\d{0,17}")) {
            throw new HttpProblem(400, "'" + text + "' is not a node id");
        }
        return Long.parseLong(text);
    }
}
