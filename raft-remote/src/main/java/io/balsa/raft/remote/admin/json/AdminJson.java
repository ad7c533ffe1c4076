package io.balsa.raft.remote.admin.json;

import io.balsa.raft.FeatureStatus;
import io.balsa.raft.Levels;
import io.balsa.raft.MemberStatus;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.text.Numbers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** JSON bodies of the admin API. */
public final class AdminJson {

    private AdminJson() {}

    /** What {@code POST /admin/members} asks for. */
    public record NewMember(long id, String address, boolean voter, OptionalLong replaces) {}

    /** What {@code POST /admin/features} asks for. Without an application level, the active one stays. */
    public record Activation(int library, OptionalInt application) {}

    /** What {@code POST /admin/skip} asks for. */
    public record Skip(long index, boolean isForced) {}

    /**
     * The members as this server knows them. The index is read before the members, so it is never newer than they are.
     * If the membership changes in between, a change that is conditional on the index is refused, instead of being
     * applied to a membership that the client has not seen.
     */
    public static Map<String, @Nullable Object> members(
            RaftNode node, Function<NodeId, Optional<String>> clientAddresses) {
        RaftStatus status = node.status();
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        ClusterIdentity.describe(node, json);
        json.put("role", lower(status.role()));
        json.put("term", status.term());
        json.put("leaderId", status.leader().map(leader -> leader.id().value()).orElse(null));
        json.put("index", status.membershipIndex());
        json.put("joint", status.membership().isJoint());
        json.put("members", memberList(node.members(), status.membership(), clientAddresses));
        return json;
    }

    /** The {@code members} array of the status, health and membership reports. */
    public static List<Map<String, @Nullable Object>> memberList(
            List<MemberStatus> members, Membership membership, Function<NodeId, Optional<String>> clientAddresses) {
        List<Map<String, @Nullable Object>> list = new ArrayList<>();
        for (MemberStatus member : members) {
            Map<String, @Nullable Object> one = new LinkedHashMap<>();
            one.put("id", member.id().value());
            one.put("address", member.address());
            one.put("role", lower(member.role()));
            one.put("voter", membership.isVoter(member.id()));
            membership.member(member.id()).filter(Member::witness).ifPresent(_ -> one.put("witness", true));
            one.put("standing", lower(member.standing()));
            one.put("priority", member.priority());
            one.put(
                    "lastContactMillis",
                    member.lastContact().map(Duration::toMillis).orElse(null));
            one.put("lag", member.lag().isPresent() ? member.lag().getAsLong() : null);
            clientAddresses.apply(member.id()).ifPresent(address -> one.put("clientAddress", address));
            list.add(one);
        }
        return list;
    }

    /** The response to a successful membership change. */
    public static Map<String, @Nullable Object> changed(Membership membership, RaftStatus status) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("index", status.membership().equals(membership) ? status.membershipIndex() : null);
        List<Map<String, Object>> members = new ArrayList<>();
        for (Member member : membership.members().values()) {
            Map<String, Object> one = member(member, membership::isVoter);
            one.put("priority", member.priority());
            members.add(one);
        }
        json.put("members", members);
        return json;
    }

    /** Returns a member's id, address and voting right, in a map to which the caller may add. */
    public static Map<String, Object> member(Member member, Predicate<NodeId> isVoter) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", member.id().value());
        json.put("address", member.address());
        json.put("voter", isVoter.test(member.id()));
        if (member.witness()) {
            json.put("witness", true);
        }
        return json;
    }

    /** A snapshot's position and size. */
    public static Map<String, @Nullable Object> snapshot(SnapshotInfo info) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("index", info.index());
        json.put("term", info.last().term());
        json.put("bytes", info.sizeBytes());
        json.put("membershipIndex", info.membershipIndex());
        return json;
    }

    /** The body of {@code GET /admin/features}. */
    public static Map<String, @Nullable Object> features(FeatureStatus status) {
        List<Map<String, Object>> members = new ArrayList<>();
        status.supported().forEach((id, range) -> members.add(supported(id.value(), range)));
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("active", levels(status.active()));
        json.put("historyId", status.historyId().orElse(null));
        json.put("supported", members);
        json.put("silent", status.silent().stream().map(NodeId::value).toList());
        return json;
    }

    /** The levels that a member supports. */
    public static Map<String, Object> supported(long id, SupportedLevels range) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", id);
        json.put("maxLibrary", range.maxLibrary());
        json.put("minApplication", range.minApplication());
        json.put("maxApplication", range.maxApplication());
        return json;
    }

    /** A pair of feature levels. */
    public static Map<String, Object> levels(Levels levels) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("library", levels.library());
        json.put("application", levels.application());
        return json;
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    // --- what operators send; each throws IllegalArgumentException if it is something else ---

    /** Reads a member to add, which is a voter by default. */
    public static NewMember readNewMember(byte[] json) {
        JsonNode body = StrictJson.object(json, Set.of("id", "address", "voter", "replace"));
        boolean voter = flag(body, "voter").orElse(true);
        long id = StrictJson.requiredNumber(body, "id");
        return new NewMember(id, StrictJson.text(body, "address"), voter, StrictJson.number(body, "replace"));
    }

    private static Optional<Boolean> flag(JsonNode body, String name) {
        Optional<JsonNode> value = Optional.ofNullable(body.get(name));
        if (value.isPresent() && !value.get().isBoolean()) {
            throw new IllegalArgumentException("'" + name + "' must be true or false");
        }
        return value.map(JsonNode::booleanValue);
    }

    /** Reads the entry to fail. */
    public static Skip readSkip(byte[] json) {
        JsonNode body = StrictJson.object(json, Set.of("index", "force"));
        long index = StrictJson.requiredNumber(body, "index");
        if (index < 1) {
            throw new IllegalArgumentException("'index' must be positive");
        }
        return new Skip(index, flag(body, "force").orElse(false));
    }

    /** Reads {@code ID=ADDRESS}. */
    public static Member readMember(String text) {
        String[] parts = text.split("=", 2);
        if (parts.length != 2) {
            throw new IllegalArgumentException("a member must be ID=ADDRESS, not '" + text + "'");
        }
        return Member.of(Numbers.parseLong(parts[0].strip()), parts[1].strip());
    }

    /** Reads a member's new peer address. */
    public static String readAddress(byte[] json) {
        return StrictJson.text(StrictJson.object(json, Set.of("address")), "address");
    }

    /** Reads a member's new priority and checks its range. */
    public static int readPriority(byte[] json) {
        long priority = StrictJson.requiredNumber(StrictJson.object(json, Set.of("priority")), "priority");
        if (priority < 0 || priority > Member.MAX_PRIORITY) {
            throw new IllegalArgumentException("priority must be 0 to " + Member.MAX_PRIORITY);
        }
        return (int) priority;
    }

    /** The target of a leadership transfer. An empty body lets the leader choose the best successor. */
    public static OptionalLong readTarget(byte[] json) {
        return StrictJson.number(StrictJson.optionalObject(json, Set.of("target")), "target");
    }

    /** The library level defaults to the latest that this server knows. */
    public static Activation readActivation(byte[] json) {
        JsonNode body = StrictJson.optionalObject(json, Set.of("library", "application"));
        long level = StrictJson.number(body, "library").orElse(Levels.LATEST_LIBRARY);
        if (level < 1 || level > Levels.LATEST_LIBRARY) {
            throw new IllegalArgumentException("this server knows library levels 1 to " + Levels.LATEST_LIBRARY);
        }
        OptionalLong application = StrictJson.number(body, "application");
        if (application.orElse(1) < 1 || application.orElse(1) > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("'application' must be 1 to " + Integer.MAX_VALUE);
        }
        return new Activation(
                (int) level, application.stream().mapToInt(Math::toIntExact).findFirst());
    }

    /** For requests that need no body. */
    public static void readNothing(byte[] json) {
        StrictJson.optionalObject(json, Set.of());
    }
}
