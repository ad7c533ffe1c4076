package io.balsa.raft.remote.admin;

import io.balsa.raft.Outcome;
import io.balsa.raft.remote.admin.json.StrictJson;
import tools.jackson.databind.JsonNode;

/** A response that {@link ClusterHttpClient} does not retry. Immutable. */
public final class HttpAnswer {

    private final int status;
    private final byte[] body;

    HttpAnswer(int status, byte[] body) {
        this.status = status;
        this.body = body;
    }

    /** The HTTP status code. */
    public int status() {
        return status;
    }

    /** A copy of the body. */
    public byte[] body() {
        return body.clone();
    }

    /**
     * The body as a JSON object.
     *
     * @throws HttpCallException if it is not one
     */
    public JsonNode json() {
        try {
            return StrictJson.readObject(body);
        } catch (IllegalArgumentException e) {
            throw new HttpCallException(status, "", "the server answered " + status + ", but " + e.getMessage());
        }
    }

    /** A field of the JSON body as text; empty if there is none. */
    public String field(String name) {
        try {
            return StrictJson.readObject(body).path(name).asString("");
        } catch (IllegalArgumentException _) {
            return "";
        }
    }

    /**
     * Returns this response if its status is 200.
     *
     * @throws HttpCallException otherwise, with the server's explanation
     */
    public HttpAnswer requireSuccess() {
        if (status == 200) {
            return this;
        }
        if (status == 502 || status == 504) {
            throw new HttpCallException(Outcome.UNKNOWN, "the outcome is unknown, check before retrying");
        }
        String reason = field("reason");
        String error = field("error");
        String prefix = reason.isEmpty() ? "the server answered " + status : "refused (" + reason + ")";
        throw new HttpCallException(status, reason, error.isEmpty() ? prefix : prefix + ": " + error);
    }
}
