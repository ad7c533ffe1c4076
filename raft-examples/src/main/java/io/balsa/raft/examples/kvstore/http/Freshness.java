package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.remote.http.HttpProblem;
import java.net.URI;

/**
 * A read's consistency: {@code ?consistency=} and {@code ?minIndex=}.
 *
 * <p>A restored cluster reuses indexes. To detect that, note the {@code historyId} in {@code /health} before the write, and send the
 * {@link ClusterHeader} with the read. A restored cluster then replies 421.
 *
 * @param policy linearizable, unless the client asks for a weaker policy
 * @param minIndex the index that the server must apply before it reads, or 0. A client that passes the index of its
 *     last write reads its own writes on any server.
 */
record Freshness(ReadPolicy policy, long minIndex) {

    static final String CONSISTENCY = "consistency";

    /** Parses the query string, and ignores its other parameters. */
    static Freshness of(URI target) {
        Query query = Query.of(target);
        return new Freshness(
                policy(query.parameters().getOrDefault(CONSISTENCY, "linearizable")),
                query.number("minIndex").orElse(0));
    }

    private static ReadPolicy policy(String value) {
        return switch (value) {
            case "linearizable" -> ReadPolicy.LINEARIZABLE;
            case "lease" -> ReadPolicy.LEASE;
            case "local" -> ReadPolicy.LOCAL;
            default -> throw new HttpProblem(400, CONSISTENCY + " must be linearizable, lease or local");
        };
    }
}
