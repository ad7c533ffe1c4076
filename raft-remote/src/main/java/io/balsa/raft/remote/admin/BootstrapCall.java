package io.balsa.raft.remote.admin;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.remote.admin.json.ClusterIdentity;
import io.balsa.raft.remote.admin.json.Reply;
import io.balsa.raft.remote.admin.json.StrictJson;
import io.balsa.raft.remote.http.Request;
import io.balsa.raft.remote.http.Response;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** Runs one authorized bootstrap request, blocking the request's thread. Unlike other changes, it is never redirected to a leader. */
record BootstrapCall(RaftNode node, Request request) {

    static final String PATH = AdminRoute.PREFIX + "bootstrap";

    private static final Logger LOG = LoggerFactory.getLogger(AdminApi.class);
    private static final String DESPITE = "despite";
    private static final long WAIT_MINUTES = 6;

    Response run() {
        ClusterIdentity.check(request.exchange(), node, request.group());
        try {
            JsonNode body = StrictJson.optionalObject(request.body(), Set.of(DESPITE));
            boolean existed = node.historyId().isPresent();
            return await(
                    body.has(DESPITE)
                            ? node.membership().bootstrapDespite(StrictJson.text(body, DESPITE))
                            : node.membership().bootstrap(),
                    existed);
        } catch (IllegalArgumentException e) {
            return failed(e);
        }
    }

    private static Response await(CompletableFuture<String> future, boolean existed) {
        try {
            return Reply.json(
                    200, Map.of("historyId", future.get(WAIT_MINUTES, TimeUnit.MINUTES), "changed", !existed));
        } catch (ExecutionException e) {
            return failed(e.getCause());
        } catch (TimeoutException e) {
            return Reply.outcomeUnknown();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Reply.outcomeUnknown();
        } finally {
            future.cancel(false);
        }
    }

    private static Response failed(@Nullable Throwable cause) {
        if (cause instanceof IllegalArgumentException) {
            return Response.error(400, String.valueOf(cause.getMessage()));
        }
        if (cause instanceof ChangeRefusedException refused) {
            // The node's own message names the silent members, or the history id that --despite needs.
            return Reply.json(
                    409, Map.of("reason", refused.reason().name(), "error", String.valueOf(refused.getMessage())));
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
