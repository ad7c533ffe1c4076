package io.balsa.raft.examples.kvstore.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.ChangeRefusedException;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.NotLeaderException;
import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.cluster.ChangeRefusal;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.examples.kvstore.state.KvCodec;
import io.balsa.raft.examples.kvstore.state.KvCommand;
import io.balsa.raft.remote.admin.json.Refusals;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("AdminApiTest: The admin API")
@Tag("long")
class AdminApiTest extends FakeServerFixture {

    private static final MembershipChange NO_CHANGE = MembershipChange.begin();

    @Test
    @DisplayName("lists the members and their status")
    void listsMembers() throws Exception {
        assertThat(text(send("GET", "/admin/members", "")))
                .isEqualTo("{\"id\":1,\"cluster\":\"test\",\"historyId\":null,"
                        + "\"role\":\"leader\",\"term\":3,\"leaderId\":1,\"index\":0,\"joint\":false,"
                        + "\"members\":[{\"id\":2,\"address\":\"http://raft-2:7002\",\"role\":\"follower\",\"voter\":true,"
                        + "\"standing\":\"active\",\"priority\":7,\"lastContactMillis\":12,\"lag\":3}]}");
    }

    @Test
    @DisplayName("adds a voter or, on request, a learner, and replaces a member")
    void addsAndReplacesMembers() throws Exception {
        Member four = Member.of(4, "http://d:1");

        HttpResponse<byte[]> added = send("POST", "/admin/members", "{\"id\":4,\"address\":\"http://d:1\"}");
        assertThat(added.statusCode()).isEqualTo(200);
        assertThat(json(added).path("members")).hasSize(3);
        assertThat(node.lastChange()).contains(NO_CHANGE.addVoter(four));

        send("POST", "/admin/members", "{\"id\":4,\"address\":\"http://d:1\",\"voter\":false}");
        assertThat(node.lastChange()).contains(NO_CHANGE.addLearner(four));

        send("POST", "/admin/members?ifIndex=9", "{\"id\":4,\"address\":\"http://d:1\",\"replace\":2}");
        assertThat(node.lastChange())
                .contains(NO_CHANGE.remove(NodeId.of(2)).addVoter(four).onlyIfAt(9));
    }

    @Test
    @DisplayName("removes, promotes and demotes members, optionally only at a given membership index")
    void removesPromotesAndDemotes() throws Exception {
        NodeId two = NodeId.of(2);

        send("DELETE", "/admin/members/2", "");
        assertThat(node.lastChange()).contains(NO_CHANGE.remove(two));
        send("POST", "/admin/members/2/promote?ifIndex=5", "");
        assertThat(node.lastChange()).contains(NO_CHANGE.promote(two).onlyIfAt(5));
        send("POST", "/admin/members/2/demote", "{}");
        assertThat(node.lastChange()).contains(NO_CHANGE.demote(two));
    }

    @Test
    @DisplayName("changes a member's address or priority, and keeps its other fields")
    void changesAddressAndPriority() throws Exception {
        send("POST", "/admin/members/2/address", "{\"address\":\"http://new:1\"}");
        assertThat(node.lastChange())
                .contains(NO_CHANGE
                        .alter(FakeNode.LEADER.withAddress("http://new:1"))
                        .onlyIfAt(0));
        send("POST", "/admin/members/2/priority?ifIndex=0", "{\"priority\":100}");
        assertThat(node.lastChange())
                .contains(NO_CHANGE.alter(FakeNode.LEADER.withPriority(100)).onlyIfAt(0));
    }

    @Test
    @DisplayName("does not alter a member if ifIndex differs from the membership that it has read")
    void checksTheIndexBeforeAlteringAMember() throws Exception {
        send("POST", "/admin/members/2/priority?ifIndex=4", "{\"priority\":1}");

        assertThat(node.lastChange().orElseThrow().expectedIndex().orElseThrow())
                .isNegative();
    }

    @Test
    @DisplayName("transfers leadership to a given voter, or to any voter")
    void transfersLeadership() throws Exception {
        assertThat(text(send("POST", "/admin/transfer", "{\"target\":3}"))).isEqualTo("{\"leaderId\":3}");
        assertThat(text(send("POST", "/admin/transfer", ""))).isEqualTo("{\"leaderId\":2}");
    }

    @Test
    @DisplayName("takes a snapshot, reports the latest one, and exports it")
    void takesAndExportsSnapshots() throws Exception {
        assertThat(send("GET", "/admin/snapshot", "").statusCode()).isEqualTo(404);
        assertThat(json(send("GET", "/admin/snapshot/export?consistency=local", ""))
                        .path("reason")
                        .asString())
                .isEqualTo("NOTHING_TO_SNAPSHOT");

        String taken = text(send("POST", "/admin/snapshot", ""));

        assertThat(taken).isEqualTo("{\"index\":5,\"term\":2,\"bytes\":7,\"membershipIndex\":0}");
        assertThat(text(send("GET", "/admin/snapshot", ""))).isEqualTo(taken);
        HttpResponse<byte[]> exported = send("GET", "/admin/snapshot/export", "");
        assertThat(exported.statusCode()).isEqualTo(200);
        assertThat(exported.body()).isEqualTo(FakeSnapshots.EXPORTED);
        assertThat(exported.headers().firstValue("Content-Disposition"))
                .contains("attachment; filename=\"snapshot-5\"");
        // The client receives the whole export shortly before the server deletes its file.
        await().untilAsserted(
                        () -> assertThat(directory.resolve("data.downloads")).isEmptyDirectory());
    }

    @Test
    @DisplayName("serves an alias like its canonical route")
    void servesAliases() throws Exception {
        String taken = text(send("POST", "/snapshot", ""));

        assertThat(text(send("GET", "/admin/snapshot", ""))).isEqualTo(taken).contains("\"index\":5");
        assertThat(text(send("GET", "/cluster/members", "")))
                .isEqualTo(text(send("GET", "/admin/members", "")))
                .contains("\"joint\"");
        assertThat(text(send("GET", "/cluster/status", "")))
                .isEqualTo(text(send("GET", "/stats", "")))
                .contains("\"commitIndex\"");
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource
    @DisplayName("replies 409 with a reason code and a message when a change is refused")
    void reportsRefusals(ChangeRefusal reason) throws Exception {
        node.failWith(new ChangeRefusedException(reason));

        for (HttpResponse<byte[]> response : java.util.List.of(
                send("POST", "/admin/members", "{\"id\":4,\"address\":\"http://d:1\"}"),
                send("DELETE", "/admin/members/2", ""),
                send("POST", "/admin/members/2/promote", ""),
                send("POST", "/admin/members/2/demote", ""),
                send("POST", "/admin/members/2/address", "{\"address\":\"http://d:1\"}"),
                send("POST", "/admin/members/2/priority", "{\"priority\":1}"),
                send("POST", "/admin/transfer", ""),
                send("POST", "/admin/snapshot", ""))) {
            assertThat(response.statusCode()).isEqualTo(409);
            assertThat(json(response).path("reason").asString()).isEqualTo(reason.name());
            assertThat(json(response).path("error").asString())
                    .isEqualTo(Refusals.sentence(reason))
                    .isNotBlank();
        }
    }

    @Test
    @DisplayName("reports why a snapshot failed")
    void reportsWhyASnapshotFailed() throws Exception {
        node.failWith(new ChangeRefusedException(ChangeRefusal.SNAPSHOT_FAILED, new IOException("the disk is full")));

        assertThat(json(send("POST", "/admin/snapshot", "")).path("error").asString())
                .endsWith(": the disk is full");
    }

    @Test
    @DisplayName("redirects to the leader, or reports that a change had no effect or has an unknown outcome")
    void reportsOtherFailures() throws Exception {
        node.failWith(new NotLeaderException(Optional.of(FakeNode.LEADER)));
        assertThat(send("DELETE", "/admin/members/2", "").statusCode()).isEqualTo(503);
        node.succeed();
        assertThat(node.propose(KvCodec.encode(new KvCommand.Announce(2, "http://c:8082"))))
                .isCompleted();
        node.failWith(new NotLeaderException(Optional.of(FakeNode.LEADER)));
        HttpResponse<byte[]> response = send("DELETE", "/admin/members/2?ifIndex=7", "");
        assertThat(response.statusCode()).isEqualTo(307);
        assertThat(response.headers().firstValue("Location")).contains("http://c:8082/admin/members/2?ifIndex=7");

        node.failWith(new NodeStoppedException("closed"));
        assertThat(send("POST", "/admin/snapshot", "").statusCode()).isEqualTo(503);
        node.failWith(new OutcomeUnknownException("lost its leadership"));
        assertThat(text(send("POST", "/admin/transfer", ""))).isEqualTo("{\"outcome\":\"unknown\"}");
        node.failWith(new IllegalStateException("an unexpected failure"));
        assertThat(send("POST", "/admin/transfer", "").statusCode()).isEqualTo(504);
    }

    @ParameterizedTest(name = "{0} {1} {2} -> {3}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "GET    | /admin/                        | ``              | 404 | /admin/ has members",
                "GET    | /admin/nodes                   | ``              | 404 | /admin/ has members",
                "POST   | /admin/members/2/fly           | ``              | 404 | /admin/ has members",
                "POST   | /admin/members/2/promote/x     | ``              | 404 | /admin/ has members",
                "GET    | /admin/snapshot/other          | ``              | 404 | /admin/ has members",
                "PUT    | /admin/members                 | ``              | 405 | GET, POST",
                "GET    | /admin/members/2               | ``              | 405 | DELETE",
                "GET    | /admin/transfer                | ``              | 405 | POST",
                "POST   | /admin/snapshot/export         | ``              | 405 | GET",
                "PUT    | /cluster/members               | ``              | 405 | GET, POST",
                "POST   | /cluster/status                | ``              | 405 | GET",
                "GET    | /cluster/members/2             | ``              | 404 | unknown route",
                "DELETE | /admin/members/0               | ``              | 400 | '0' is not a node id",
                "DELETE | /admin/members/x               | ``              | 400 | 'x' is not a node id",
                "DELETE | /admin/members/2?ifindex=3     | ``              | 400 | only ifIndex",
                "DELETE | /admin/members/2?ifIndex=x     | ``              | 400 | ifIndex must be a number",
                "DELETE | /admin/members/2?ifIndex       | ``              | 400 | ifIndex must be a number",
                "DELETE | /admin/members/2?ifIndex=1&a=b | ``              | 400 | unknown parameter 'a'",
                "POST   | /admin/transfer?ifIndex=1      | ``              | 400 | unknown parameter",
                "POST   | /admin/transfer                | {`target`:`3`}  | 400 | JSON",
                "POST   | /admin/transfer                | {\"target\":\"3\"} | 400 | 'target' must be an integer",
                "POST   | /admin/transfer                | {\"target\":-1} | 400 | positive",
                "POST   | /admin/features                | {\"library\":0} | 400 | library levels 1 to",
                "POST   | /admin/features?library=1      | ``              | 400 | unknown parameter",
                "POST   | /admin/snapshot                | {\"x\":1}       | 400 | unknown field 'x'",
                "POST   | /admin/members                 | ``              | 400 | JSON",
                "POST   | /admin/members                 | {}              | 400 | 'id'",
                "POST   | /admin/members                 | {\"id\":4}      | 400 | 'address'",
                "POST   | /admin/members                 | {\"id\":4,\"address\":\"d\"} | 400 | 'd' is not an address",
                "POST   | /admin/members  | {\"id\":-4,\"address\":\"http://d:1\"} | 400 | positive",
                "POST   | /admin/members  | {\"id\":4,\"address\":\"http://d:1\",\"voter\":1} | 400 | true or false",
                "POST   | /admin/members  | {\"id\":4,\"address\":\"http://d:1\",\"vote\":true} | 400 | unknown field 'vote'",
                "POST   | /admin/members/2/priority      | {\"priority\":101} | 400 | 0 to 100",
                "POST   | /admin/members/2/priority      | {}              | 400 | 'priority'",
                "POST   | /admin/members/2/address       | {\"address\":7} | 400 | 'address', a string",
                "POST   | /admin/members/2/promote       | {\"id\":2}      | 400 | unknown field 'id'",
            })
    @DisplayName("refuses a bad request with a message, and changes nothing")
    void refusesBadRequests(String method, String path, String body, int status, String sentence) throws Exception {
        HttpResponse<byte[]> response = send(method, path, body);

        assertThat(json(response).path("error").asString()).contains(sentence);
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(node.lastChange()).isEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"", "http:d:1", "d:0", "d:70000", "http://d:1/raft", "http://user@d:1", "d_1:1", "d :1"})
    @DisplayName("replies 400 to an unusable member address")
    void refusesAnUnusableAddress(String address) throws Exception {
        String field = "\"address\":\"" + address + "\"";

        assertThat(send("POST", "/admin/members", "{\"id\":4," + field + "}").statusCode())
                .isEqualTo(400);
        assertThat(send("POST", "/admin/members/2/address", "{" + field + "}").statusCode())
                .isEqualTo(400);
        assertThat(node.lastChange()).isEmpty();
    }

    private HttpResponse<byte[]> send(String method, String path, String body) throws Exception {
        return exchange(method, path, body.getBytes(StandardCharsets.UTF_8), BodyHandlers.ofByteArray());
    }
}
