package io.balsa.raft.remote.host;

import io.balsa.raft.GroupException;
import io.balsa.raft.GroupResults;
import io.balsa.raft.Levels;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftHost;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.remote.admin.AdminApi;
import io.balsa.raft.remote.admin.OwnOrigin;
import io.balsa.raft.remote.admin.json.AdminJson;
import io.balsa.raft.remote.admin.json.Reply;
import io.balsa.raft.remote.admin.json.StrictJson;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Request;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.text.Lists;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** The admin routes of a host. Each acts on this host only, and blocks the request's thread. */
public record HostAdmin(RaftHost host) {

    private static final Logger LOG = LoggerFactory.getLogger(HostAdmin.class);
    private static final long WAIT_MINUTES = 6;
    private static final int MAX_FAILURES = 10;

    public List<Route> routes() {
        Set<String> members = Set.of("members");
        return List.of(
                groupRoute("create", Set.of("members", "library", "application"), this::create),
                groupRoute("join", members, (group, body) -> host.join(group, members(body))),
                groupRoute("restart", Set.of(), (group, _) -> host.restart(group)),
                groupRoute("delete", Set.of(), (group, _) -> host.delete(group)),
                groupRoute("destroy", Set.of(), (group, _) -> host.destroy(group)),
                hostRoute("balance", Set.of(), _ -> host.balanceLeaders()),
                hostRoute("drain", Set.of(), _ -> host.drain()),
                hostRoute("undrain", Set.of(), _ -> endDrain()),
                hostRoute(
                        "replace",
                        Set.of("replace", "id", "address"),
                        body -> host.replaceHost(
                                StrictJson.requiredNumber(body, "replace"),
                                StrictJson.requiredNumber(body, "id"),
                                StrictJson.text(body, "address"))));
    }

    private CompletableFuture<?> create(int group, JsonNode body) {
        Levels levels = new Levels(level(body, "library"), level(body, "application"));
        return levels.equals(Levels.BASELINE)
                ? host.create(group, members(body))
                : host.create(group, Membership.ofVoters(members(body)), levels);
    }

    private static int level(JsonNode body, String name) {
        long level = StrictJson.number(body, name).orElse(1);
        if (level < 1 || level > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("'" + name + "' must be 1 to " + Integer.MAX_VALUE);
        }
        return (int) level;
    }

    private CompletableFuture<GroupResults> endDrain() {
        host.endDrain();
        return CompletableFuture.completedFuture(new GroupResults(new TreeSet<>(), new TreeMap<>()));
    }

    private static List<Member> members(JsonNode body) {
        return Lists.parse(StrictJson.text(body, "members")).stream()
                .map(AdminJson::readMember)
                .toList();
    }

    private static Route groupRoute(
            String name, Set<String> fields, BiFunction<Integer, JsonNode, CompletableFuture<?>> operation) {
        return route("group/" + name, Route.Scope.ONE_GROUP, request -> {
            allowOnly(request, Set.of("group"));
            if (request.parameter("group").isEmpty()) { // the usual default would destroy group 0
                throw new HttpProblem(400, "name the group with ?group=N");
            }
            JsonNode body = StrictJson.optionalObject(request.body(), fields);
            return await(operation.apply(request.group(), body), _ -> Map.of("group", request.group()));
        });
    }

    private Route hostRoute(
            String name, Set<String> fields, Function<JsonNode, CompletableFuture<GroupResults>> operation) {
        return route("host/" + name, Route.Scope.ANY_GROUPS, request -> {
            host.groups().forEach(id -> request.caller().require(Set.of(Right.ADMIN), id));
            allowOnly(request, Set.of());
            return await(operation.apply(StrictJson.optionalObject(request.body(), fields)), HostAdmin::summarize);
        });
    }

    private static Route route(String path, Route.Scope scope, Route.Handler handler) {
        Route.Handler checked = request -> {
            OwnOrigin.refuseCrossOrigin(request.exchange());
            try {
                return handler.handle(request);
            } catch (IllegalArgumentException e) {
                return failed(e);
            }
        };
        return new Route("POST", "/admin/" + path, Set.of(Right.ADMIN), AdminApi.MAX_BODY_BYTES, checked, scope);
    }

    static void allowOnly(Request request, Set<String> parameters) {
        for (String name : request.parameters().keySet()) {
            if (!parameters.contains(name)) {
                throw new HttpProblem(400, request.path() + " takes no parameter '" + name + "'");
            }
        }
    }

    private static Map<String, Object> summarize(GroupResults results) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("succeeded", results.succeeded().size());
        json.put("failed", results.failed().size());
        json.put(
                "failures",
                results.failed().entrySet().stream()
                        .limit(MAX_FAILURES)
                        .map(failure -> Map.of("group", failure.getKey(), "error", failure.getValue()))
                        .toList());
        return json;
    }

    private static <T> Response await(CompletableFuture<T> future, Function<T, Object> json)
            throws InterruptedException {
        try {
            return Reply.json(200, json.apply(future.get(WAIT_MINUTES, TimeUnit.MINUTES)));
        } catch (ExecutionException e) {
            return failed(Objects.requireNonNullElse(e.getCause(), e));
        } catch (TimeoutException _) {
            return Reply.outcomeUnknown();
        } finally {
            future.cancel(false);
        }
    }

    private static Response failed(Throwable cause) {
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof GroupException refusal) {
            return Reply.json(
                    HostGroups.statusOf(refusal),
                    Map.of("reason", refusal.reason().name(), "error", message));
        }
        if (cause instanceof IllegalArgumentException) {
            return Response.error(400, message);
        }
        if (cause instanceof NodeStoppedException) {
            return Response.error(503, message);
        }
        LOG.warn("Admin request failed unexpectedly", cause);
        return Response.error(500, cause.toString());
    }
}
