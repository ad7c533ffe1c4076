package io.balsa.raft.remote.host;

import io.balsa.raft.GroupException;
import io.balsa.raft.Levels;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.shared.version.Release;
import io.balsa.raft.remote.admin.AdminApi;
import io.balsa.raft.remote.admin.json.AdminJson;
import io.balsa.raft.remote.admin.json.Reply;
import io.balsa.raft.remote.admin.json.StatusJson;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Request;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.transport.http.LinkStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The read-only routes of a host. They read published state, so they wake no group, and none returns a row for every group. */
public final class HostReports {

    private static final int DEFAULT_ROWS = 50;
    private static final int MAX_ROWS = 1000;
    private static final int MAX_VOTER_SETS = 100;
    private static final int IDENTITY_GROUPS = 16;

    private final RaftHost host;
    private final HostGroups groups;
    private final Supplier<List<LinkStatus>> links;

    public HostReports(RaftHost host, Supplier<List<LinkStatus>> links) {
        this.host = host;
        this.groups = new HostGroups(host);
        this.links = links;
    }

    public List<Route> routes() {
        return List.of(
                new Route("GET", "/host", AdminApi.INSPECT, 0, this::summary, Route.Scope.ANY_GROUPS),
                new Route("GET", "/host/groups", AdminApi.INSPECT, 0, this::list, Route.Scope.ANY_GROUPS),
                Route.of("GET", "/host/group", AdminApi.INSPECT, this::locate));
    }

    private Response summary(Request request) {
        SortedSet<Integer> ids = host.groups();
        ids.forEach(id -> request.caller().require(AdminApi.INSPECT, id));
        SortedMap<Integer, RaftStatus> statuses = new TreeMap<>();
        ids.forEach(id -> groups.find(id).ifPresent(node -> statuses.put(id, node.status())));
        RaftHealth health = host.health();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", groups.self().value());
        json.put("cluster", groups.cluster());
        json.put("release", Release.number());
        json.put("live", health.live());
        json.put("ready", health.ready());
        json.put("totals", host.status());
        json.putAll(StatusJson.delays(
                ids.stream().flatMap(id -> groups.find(id).stream()).toList()));
        json.put("problems", StatusJson.problems(health));
        json.put("members", members(statuses.values()));
        json.put("leaderless", leaderless(statuses));
        json.put("levels", levels(statuses));
        json.put("links", links.get().stream().map(StatusJson::link).toList());
        return Reply.json(200, json);
    }

    /** A removed or joining replica has an outdated membership, which is good for discovery but names no voters. */
    private List<Map<String, Object>> members(Collection<RaftStatus> statuses) {
        SortedMap<NodeId, Member> members = new TreeMap<>();
        Set<NodeId> voters = new HashSet<>();
        for (RaftStatus status : statuses) {
            members.putAll(status.membership().members());
            if (status.membership().contains(groups.self())) {
                voters.addAll(status.membership().voters());
                voters.addAll(status.membership().outgoingVoters());
            }
        }
        Map<NodeId, String> addresses = host.clientAddresses().known();
        List<Map<String, Object>> list = new ArrayList<>();
        members.forEach((id, member) -> {
            Map<String, Object> json = AdminJson.member(member, voters::contains);
            Optional.ofNullable(addresses.get(id)).ifPresent(address -> json.put("clientAddress", address));
            list.add(json);
        });
        return list;
    }

    /** A learner has a store id only while it recovers from a lost disk (ADR 25). */
    private static Map<String, Object> memberOfGroup(Member member, Membership membership) {
        Map<String, Object> json = AdminJson.member(member, membership::isVoter);
        json.put("priority", member.priority());
        json.put("recovering", !membership.isVoter(member.id()) && member.storeId() != 0);
        return json;
    }

    /** One example for each set of voters, from which a tool tells a lost quorum from an election. */
    private List<Map<String, Object>> leaderless(SortedMap<Integer, RaftStatus> statuses) {
        Map<Set<NodeId>, Integer> examples = new LinkedHashMap<>();
        statuses.forEach((id, status) -> {
            if (status.leader().isEmpty() && status.membership().contains(groups.self())) {
                examples.putIfAbsent(status.membership().voters(), id);
                examples.putIfAbsent(status.membership().outgoingVoters(), id);
            }
        });
        return examples.entrySet().stream()
                .filter(example -> !example.getKey().isEmpty())
                .limit(MAX_VOTER_SETS)
                .map(example -> Map.<String, Object>of(
                        "group",
                        example.getValue(),
                        "voters",
                        example.getKey().stream().map(NodeId::value).toList()))
                .toList();
    }

    /** How many replicas run at each pair of levels. Summed over all hosts, the leaders count each group once. */
    private List<Map<String, Object>> levels(SortedMap<Integer, RaftStatus> statuses) {
        SortedMap<Levels, List<RaftStatus>> replicas =
                new TreeMap<>(Comparator.comparingInt(Levels::library).thenComparingInt(Levels::application));
        statuses.forEach((id, status) -> groups.find(id)
                .flatMap(RaftNode::levels)
                .ifPresent(levels ->
                        replicas.computeIfAbsent(levels, _ -> new ArrayList<>()).add(status)));
        List<Map<String, Object>> list = new ArrayList<>();
        replicas.forEach((levels, same) -> {
            Map<String, Object> json = AdminJson.levels(levels);
            json.put("replicas", same.size());
            json.put("leaders", same.stream().filter(RaftStatus::isLeader).count());
            list.add(json);
        });
        return list;
    }

    private Response list(Request request) {
        HostAdmin.allowOnly(request, Set.of("from", "limit", "only"));
        groups.requireStarted();
        int from = number(request, "from", 0, Integer.MAX_VALUE).orElse(0);
        int limit = number(request, "limit", 1, MAX_ROWS).orElse(DEFAULT_ROWS);
        Predicate<Integer> wanted = switch (request.parameter("only").orElse("all")) {
            case "all" -> _ -> true;
            case "leaders" ->
                id -> groups.find(id).filter(node -> node.status().isLeader()).isPresent();
            case "problems" ->
                id -> groups.find(id)
                        .filter(node -> node.health().problems().isEmpty())
                        .isEmpty();
            default -> throw new HttpProblem(400, "only must be all, leaders or problems");
        };
        List<Integer> ids = host.groups().tailSet(from).stream()
                .filter(id -> AdminApi.INSPECT.stream()
                        .anyMatch(right -> request.caller().may(right, id)))
                .filter(wanted)
                .limit(limit + 1L)
                .toList();
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("groups", ids.stream().limit(limit).map(this::row).toList());
        json.put("next", ids.size() > limit ? ids.get(limit) : null);
        return Reply.json(200, json);
    }

    private static Optional<Integer> number(Request request, String name, int min, int max) {
        return request.parameter(name).map(text -> {
            if (!text.matches("\\d{1,10}") || Long.parseLong(text) < min || Long.parseLong(text) > max) {
                throw new HttpProblem(
                        400, name + " must be a number from " + min + " to " + max + ", not '" + text + "'");
            }
            return Integer.parseInt(text);
        });
    }

    /** Needs rights for the one group only, so that a caller who is limited to it can find its hosts. */
    private Response locate(Request request) {
        Map<String, @Nullable Object> json = row(request.group());
        json.put("endpoints", List.copyOf(host.clientAddresses().known().values()));
        List<RaftStatus> sample = host.groups().stream()
                .limit(IDENTITY_GROUPS)
                .flatMap(id -> groups.find(id).stream())
                .map(RaftNode::status)
                .toList();
        json.put("identity", Map.of("cluster", groups.cluster(), "members", members(sample)));
        return Reply.json(200, json);
    }

    private Map<String, @Nullable Object> row(int group) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("group", group);
        json.put("host", groups.self().value());
        try {
            describe(host.group(group), json);
        } catch (GroupException e) {
            json.put("state", e.reason().name().toLowerCase(Locale.ROOT));
            json.put("problem", e.getMessage());
        } catch (NodeStoppedException e) {
            throw new HttpProblem(503, String.valueOf(e.getMessage()));
        }
        return json;
    }

    private static void describe(RaftNode node, Map<String, @Nullable Object> json) {
        RaftStatus status = node.status();
        RaftHealth health = node.health();
        Membership membership = status.membership();
        json.put("state", health.live() ? status.role().name().toLowerCase(Locale.ROOT) : "stopped");
        json.put("term", status.term());
        json.put("leaderId", status.leader().map(leader -> leader.id().value()).orElse(null));
        json.put("commitIndex", status.commitIndex());
        json.put("appliedIndex", status.appliedIndex());
        json.put("lastIndex", status.lastIndex());
        json.putAll(StatusJson.delays(List.of(node)));
        json.putAll(StatusJson.applyFacts(node));
        json.put("historyId", node.historyId().orElse(null));
        json.put("membershipIndex", status.membershipIndex());
        json.put("changing", membership.isJoint() || status.membershipIndex() > status.commitIndex());
        json.put(
                "members",
                membership.members().values().stream()
                        .map(member -> memberOfGroup(member, membership))
                        .toList());
        json.put("levels", node.levels().map(AdminJson::levels).orElse(null));
        json.put("ready", health.ready());
        json.put(
                "problemKinds",
                health.problems().stream()
                        .map(problem -> problem.kind().name())
                        .distinct()
                        .toList());
        health.problems().stream().findFirst().ifPresent(problem -> json.put("problem", problem.sentence()));
    }
}
