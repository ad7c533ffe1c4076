package io.balsa.raft.remote.admin;

import io.balsa.raft.remote.http.HttpProblem;
import java.util.List;
import java.util.Optional;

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

    /** The admin resources. */
    enum Kind {
        MEMBERS("GET, POST"),
        MEMBER("DELETE"),
        PROMOTE("POST"),
        DEMOTE("POST"),
        ADDRESS("POST"),
        PRIORITY("POST"),
        TRANSFER("POST"),
        FEATURES("GET, POST"),
        SNAPSHOT("GET, POST"),
        EXPORT("GET"),
        DIGEST("POST, DELETE");

        private final String methods;

        Kind(String methods) {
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
                case DIGEST -> List.of(JOB);
                case TRANSFER, FEATURES, SNAPSHOT -> List.of();
            };
        }
    }

    static AdminRoute of(String path) {
        List<String> segments = List.of(path.replaceFirst("^" + PREFIX, "").split("/", -1));
        Optional<Kind> kind = segments.get(0).equals("members") ? memberKind(segments) : otherKind(segments);
        if (kind.isEmpty()) {
            throw new HttpProblem(
                    404,
                    "unknown route; /admin/ has members, members/{id}, members/{id}/promote, demote, address"
                            + " and priority, transfer, features, digest, snapshot and snapshot/export");
        }
        return new AdminRoute(kind.get(), kind.get() == Kind.MEMBERS || segments.size() == 1 ? 0 : idIn(segments));
    }

    private static Optional<Kind> memberKind(List<String> segments) {
        return switch (segments.size()) {
            case 1 -> Optional.of(Kind.MEMBERS);
            case 2 -> Optional.of(Kind.MEMBER);
            case 3 ->
                switch (segments.get(2)) {
                    case "promote" -> Optional.of(Kind.PROMOTE);
                    case "demote" -> Optional.of(Kind.DEMOTE);
                    case "address" -> Optional.of(Kind.ADDRESS);
                    case "priority" -> Optional.of(Kind.PRIORITY);
                    default -> Optional.empty();
                };
            default -> Optional.empty();
        };
    }

    private static Optional<Kind> otherKind(List<String> segments) {
        return switch (String.join("/", segments)) {
            case "transfer" -> Optional.of(Kind.TRANSFER);
            case "features" -> Optional.of(Kind.FEATURES);
            case "digest" -> Optional.of(Kind.DIGEST);
            case "snapshot" -> Optional.of(Kind.SNAPSHOT);
            case "snapshot/export" -> Optional.of(Kind.EXPORT);
            default -> Optional.empty();
        };
    }

    private static long idIn(List<String> segments) {
        String text = segments.get(1);
        if (segments.get(0).equals("snapshot")) {
            return 0;
        }
        if (!text.matches("[1-9]\\d{0,17}")) {
            throw new HttpProblem(400, "'" + text + "' is not a node id");
        }
        return Long.parseLong(text);
    }
}
