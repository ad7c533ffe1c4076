package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.remote.http.HttpProblem;
import java.net.URI;

/**
 * A read's consistency: {@code ?consistency=} and {@code ?minIndex=}.
 *
 * @param policy linearizable unless the client asks for less
 * @param minIndex what must be applied first; 0 for nothing. With the index that a write was answered with, a client reads its own
 *     writes on any server
 */
record Freshness(ReadPolicy policy, long minIndex) {

    static final String CONSISTENCY = "consistency";

    /** What the query asks for. Other parameters mean nothing here. */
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
