package io.balsa.raft.remote.http;

/** Refuses a request with an HTTP status and a message for the caller. */
public final class HttpProblem extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final int status;

    /** Creates a refusal, without a stack trace. */
    public HttpProblem(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    /** The HTTP status code. */
    public int status() {
        return status;
    }

    /** The response that reports this problem. */
    public Response response() {
        return Response.error(status, String.valueOf(getMessage()));
    }
}
