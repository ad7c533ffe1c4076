package io.balsa.raft.remote.admin;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.remote.admin.json.ClusterIdentity;
import io.balsa.raft.remote.admin.json.Refusals;
import io.balsa.raft.remote.admin.json.Reply;
import io.balsa.raft.remote.admin.json.StrictJson;
import io.balsa.raft.remote.http.Request;
import io.balsa.raft.remote.http.Response;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Runs one authorized bootstrap request, blocking the request's thread. Unlike other changes, it is never redirected to a leader. */
record BootstrapCall(RaftNode node, Request request) {

    static final String PATH = AdminRoute.PREFIX + "bootstrap";

    private static final String DESPITE = "despite";

    Response run() throws IOException {
        ClusterIdentity.check(request.exchange(), node, request.group());
        try {
            JsonNode body = StrictJson.optionalObject(request.body(), Set.of(DESPITE));
            boolean existed = node.historyId().isPresent();
            return Outcomes.await(
                    body.has(DESPITE)
                            ? node.membership().bootstrapDespite(StrictJson.text(body, DESPITE))
                            : node.membership().bootstrap(),
                    historyId -> Reply.json(200, Map.of("historyId", historyId, "changed", !existed)),
                    BootstrapCall::failed);
        } catch (IllegalArgumentException e) {
            return failed(e);
        }
    }

    private static Response failed(@Nullable Throwable cause) {
        return cause instanceof ChangeRefusedException refused ? Refusals.reply(refused) : Outcomes.failed(cause);
    }
}
