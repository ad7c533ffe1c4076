package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.remote.http.Caller;
import io.balsa.raft.remote.http.Exchange;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Right;
import java.io.IOException;
import java.net.URI;
import java.util.Set;

/** An HTTP request in progress. */
interface Request {

    /** GET, PUT and so on. */
    String method();

    /** Path and query. */
    URI target();

    /**
     * Reads the whole body.
     *
     * @throws HttpProblem 413 if it is longer than {@code maxBytes}, 503 if there is no room for it now
     */
    byte[] body(int maxBytes) throws IOException;

    /**
     * Reserves memory to convert so many bytes from or to JSON, until the reply is sent. Replaces an earlier reservation.
     *
     * @throws HttpProblem 503 if the memory does not become free soon
     */
    void reserveForJson(long bytes);

    /** The headers and connection. */
    Exchange exchange();

    /**
     * Authenticates the caller, who needs one of these rights.
     *
     * @throws HttpProblem 401 or 403 otherwise
     */
    Caller require(Set<Right> anyOf);

    /** Suspends the time limit until the response, which may then take as long as it makes progress. */
    void mayTakeLong();
}
