package io.balsa.raft.cli.host;

import io.balsa.raft.cluster.Member;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** What one host reports about one group. */
public record Replica(JsonNode json) {

    /** The greatest replica has the most recent membership. An empty one that joins knows only its seeds. */
    public static final Comparator<Replica> FRESHNESS = Comparator.<Replica>comparingLong(
                    replica -> replica.json.path("commitIndex").asLong(-1))
            .thenComparingLong(replica -> replica.json.path("lastIndex").asLong(-1))
            .thenComparing(replica -> replica.member(replica.host()).isPresent());

    public int group() {
        return json.path("group").asInt();
    }

    public long host() {
        return json.path("host").asLong();
    }

    public boolean isStored() {
        return !isDeleted() && !json.path("state").asString().equals("unknown");
    }

    public boolean isDeleted() {
        return json.path("state").asString().equals("deleted");
    }

    /** Whether the membership is joint, or not known to be committed. */
    public boolean isChanging() {
        return json.path("changing").asBoolean(false);
    }

    public String problem() {
        return json.path("problem").asString("");
    }

    /** In the order of their ids; empty if the replica could not be opened. */
    public List<Member> members() {
        return membersIn(json);
    }

    static List<Member> membersIn(JsonNode report) {
        return report.path("members")
                .valueStream()
                .map(member -> Member.of(
                        member.path("id").asLong(), member.path("address").asString()))
                .toList();
    }

    public Optional<Member> member(long id) {
        return members().stream().filter(member -> member.id().value() == id).findAny();
    }

    public boolean hasVoter(long id) {
        return json.path("members")
                .valueStream()
                .anyMatch(member ->
                        member.path("id").asLong() == id && member.path("voter").asBoolean());
    }

    public List<Long> memberIds() {
        return members().stream().map(member -> member.id().value()).toList();
    }
}
