package io.balsa.raft.remote.admin;

import io.balsa.raft.Outcome;
import io.balsa.raft.RaftException;
import io.balsa.raft.remote.admin.json.Reply;
import io.balsa.raft.remote.http.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for a node's admin operation, and turns its outcome into a response. */
final class Outcomes {

    private static final Logger LOG = LoggerFactory.getLogger(AdminApi.class);
    private static final Duration LONGEST = Duration.ofMinutes(6); // exceeds the default catchUpTimeout

    interface Success<T> {
        Response respond(T result) throws IOException;
    }

    private Outcomes() {}

    static <T> Response await(
            CompletableFuture<T> future, Success<T> success, Function<@Nullable Throwable, Response> failure)
            throws IOException {
        return await(future, LONGEST, success, failure);
    }

    static <T> Response await(
            CompletableFuture<T> future,
            Duration limit,
            Success<T> success,
            Function<@Nullable Throwable, Response> failure)
            throws IOException {
        try {
            return success.respond(future.get(limit.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException e) {
            return failure.apply(e.getCause());
        } catch (TimeoutException _) {
            return Reply.outcomeUnknown();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Reply.outcomeUnknown();
        } finally {
            future.cancel(false);
        }
    }

    /** The response to a failure that all operations report alike. */
    static Response failed(@Nullable Throwable cause) {
        if (cause instanceof IllegalArgumentException invalid) {
            return Response.error(400, String.valueOf(invalid.getMessage()));
        }
        if (cause instanceof RaftException failure && failure.outcome() == Outcome.NOT_APPLIED) {
            return Response.error(503, String.valueOf(failure.getMessage()));
        }
        if (!(cause instanceof RaftException)) {
            LOG.warn("Admin request failed unexpectedly", cause);
        }
        return Reply.outcomeUnknown();
    }
}
