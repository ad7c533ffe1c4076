package io.balsa.raft.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Right;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The routes of a host that runs groups 0 and 7 and has deleted group 8. The tenant may use only group 7. */
@Timeout(60)
@Tag("long")
class HostEndpointTest {

    private static final String SUFFIX = "-0123456789abcdef";
    private static final List<Member> VOTERS = List.of(Member.of(1, "one"));
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static Nodes nodes;
    private static RaftHost host;
    private static RaftEndpoint endpoint;

    @BeforeAll
    static void start() {
        nodes = new Nodes("shop");
        host = newHost(1);
        host.start();
        List.of(0, 7, 8).forEach(group -> host.create(group, VOTERS).join());
        host.destroy(8).join();
        AccessControl.Builder access = AccessControl.builder()
                .token("tenant", "tenant" + SUFFIX, Set.of(Right.values()))
                .authorize((caller, right, group) -> !caller.equals("tenant") || group == 7);
        List.of("read", "write", "admin").forEach(name -> access.token(name, name + SUFFIX, Right.parse(name)));
        endpoint = RaftEndpoint.builder(host)
                .access(access.build())
                .admin()
                .livePage()
                .start();
        await().until(() -> host.status().leaders() == 2);
    }

    private static RaftHost newHost(long id) {
        return newHost(id, nodes);
    }

    private static RaftHost newHost(long id, Nodes nodes) {
        return nodes.hostBuilder(id)
                .stateMachines(group -> command -> new byte[0])
                .build();
    }

    @AfterAll
    static void stop() {
        endpoint.close();
        host.close();
        nodes.close();
    }

    @ParameterizedTest
    @CsvSource({
        "GET /health/live, 200, none wrong write read tenant admin",
        "GET /health/ready, 200, none wrong write read tenant admin",
        "GET /ui/host.js, 200, none wrong write read tenant admin",
        "GET /ui/, 200, read tenant admin",
        "GET /ui/?group=0, 200, read admin",
        "GET /host, 200, read admin",
        "GET /host?group=7, 200, read admin",
        "GET /host/groups, 200, read tenant admin",
        "GET /host/group?group=0, 200, read admin",
        "GET /host/group?group=7, 200, read tenant admin",
        "POST /admin/group/create?group=9, 400, admin",
        "POST /admin/group/join?group=9, 400, admin",
        "POST /admin/group/restart?group=9, 404, admin",
        "POST /admin/group/delete?group=7, 409, tenant admin",
        "POST /admin/group/destroy?group=8, 410, admin",
        "POST /admin/bootstrap?group=7, 200, tenant admin",
        "POST /admin/bootstrap?group=9, 404, admin",
        "POST /admin/bootstrap?group=0&despite=a, 400, admin",
        "GET /admin/bootstrap?group=0, 405, read admin",
        "POST /admin/policy/pause?group=7, 409, tenant admin",
        "POST /admin/policy/resume?group=0, 409, admin",
        "POST /admin/host/balance, 200, admin",
        "POST /admin/host/drain, 200, admin",
        "POST /admin/host/drain?group=7, 400, admin",
        "POST /admin/host/undrain, 200, admin",
        "POST /admin/host/replace, 400, admin"
    })
    void eachRouteNeedsItsRight(String operation, int status, String allowed) throws Exception {
        for (String caller : List.of("none", "wrong", "write", "read", "tenant", "admin")) {
            int refusal = Set.of("none", "wrong").contains(caller) ? 401 : 403;
            assertThat(send(endpoint, caller, operation))
                    .as(caller)
                    .startsWith((allowed.contains(caller) ? status : refusal) + " ");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/host", "/health?group=0"})
    void namesTheRelease(String path) throws Exception {
        assertThat(send(endpoint, "read", "GET " + path)).containsPattern("\"release\": ?[1-9]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/stats", "/health", "/health/ready", "/admin/members", "/ui/", "/ui/stream"})
    void tellsUnknownFromDeleted(String path) throws Exception {
        assertThat(send(endpoint, "read", "GET " + path + "?group=9"))
                .startsWith("404")
                .contains("group 9 has no replica");
        assertThat(send(endpoint, "read", "GET " + path + "?group=8"))
                .startsWith("410")
                .contains("group 8 was deleted");
    }

    @ParameterizedTest
    @CsvSource({
        "POST /admin/group/destroy, 400, name the group",
        "POST /admin/group/destroy?group=7&host=2, 400, no parameter",
        "POST /admin/group/destroy?group=7 {\"host\":2}, 400, unknown field",
        "POST /admin/group/create?group=7 {\"members\":\"1=one\"}, 409, already has a replica",
        "POST /admin/group/create?group=8 {\"members\":\"1=one\"}, 410, was deleted",
        "POST /admin/group/create?group=9 {\"members\":\"1\"}, 400, ID=ADDRESS",
        "POST /admin/group/create?group=9 {\"members\":\"2=two\"}, 400, must be among",
        "POST /admin/group/create?group=9 {\"members\":\"1=two\"}, 400, has the address one",
        "GET /host/groups?limit=1001, 400, from 1 to 1000",
        "GET /host/groups?only=some, 400, only must be"
    })
    void refusesBadInput(String operation, String status, String message) throws Exception {
        assertThat(send(endpoint, "admin", operation)).startsWith(status).contains(message);
        assertThat(host.groups()).containsExactly(0, 7);
    }

    @Test
    void listsOnePageOfPermittedGroups() throws Exception {
        assertThat(send(endpoint, "read", "GET /host/groups?limit=1")).contains("\"group\":0", "\"next\":7");
        assertThat(send(endpoint, "tenant", "GET /host/groups?limit=1")).contains("\"group\":7", "\"next\":null");
    }

    @Test
    void oneClientWatchesSeveralGroupsWithTheRightsOfEach() throws Exception {
        AtomicInteger state = new AtomicInteger();
        try (RaftHost other = newHost(4);
                RaftEndpoint served = RaftEndpoint.builder(other)
                        .queries((group, query) -> new byte[] {(byte) (group * state.get())})
                        .access(AccessControl.builder()
                                .token("tenant", "tenant" + SUFFIX, Set.of(Right.READ))
                                .authorize((caller, right, group) -> group != 3)
                                .build())
                        .start();
                RaftClient client = RaftClient.builder()
                        .cluster("shop")
                        .seeds(served.uri().toString())
                        .token("tenant" + SUFFIX)
                        .build()) {
            other.start();
            List<RaftNode> groups = Stream.of(1, 2, 3)
                    .map(group ->
                            other.create(group, List.of(Member.of(4, "four"))).join())
                    .toList();
            var watches = Stream.of(1, 2, 3)
                    .map(group -> client.group(group).awaitChange(new byte[0], new byte[1], Duration.ofMinutes(1)))
                    .toList();
            await().until(() -> groups.subList(0, 2).stream()
                    .allMatch(group -> group.status().isLeader()
                            && group.metrics().queues().reads() == 1));

            state.set(5);
            groups.subList(0, 2).forEach(group -> group.propose(new byte[1]).join());

            assertThat(watches.get(0).get()).containsExactly(5);
            assertThat(watches.get(1).get()).containsExactly(10);
            assertThatThrownBy(watches.get(2)::get).hasMessageContaining("lacks the read right for group 3");
        }
    }

    @Test
    void clientsWaitForAHostThatIsNotStarted() throws Exception {
        try (RaftHost idle = newHost(2);
                RaftEndpoint plain = RaftEndpoint.builder(idle).start();
                RaftClient client = RaftClient.builder()
                        .cluster("shop")
                        .seeds(plain.uri().toString())
                        .timeout(Timeouts.ABOVE_PAUSES)
                        .build()) {
            assertThat(send(plain, "none", "GET /health/live")).startsWith("503");
            assertThat(send(plain, "none", "POST /admin/host/drain")).contains("not enabled");
            assertThatThrownBy(client.group(7).read(ReadPolicy.LOCAL, new byte[1])::join)
                    .hasCauseInstanceOf(ProposalRefusedException.class);
        }
    }

    @Test
    void acceptsItsAdvertisedHostNameWithoutCredentials() throws Exception {
        try (RaftHost other = newHost(3);
                RaftEndpoint named =
                        RaftEndpoint.builder(other).advertise("node3.test:8001").start()) {
            other.start();

            assertThat(getAs("Node3.test:8001", named)).startsWith("HTTP/1.1 200");
            assertThat(getAs("node3.test.other.test:8001", named)).startsWith("HTTP/1.1 403");
        }
    }

    private static String getAs(String authority, RaftEndpoint target) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), target.port().orElseThrow())) {
            socket.getOutputStream().write(("GET /host HTTP/1.0\r\nHost: " + authority + "\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void aSearchIgnoresADiscoveredHostOfAnotherCluster() {
        try (Nodes elsewhere = new Nodes("shop");
                RaftHost namesake = newHost(1, elsewhere);
                RaftEndpoint seed = RaftEndpoint.builder(namesake)
                        .advertise(endpoint.uri().toString())
                        .start()) {
            namesake.start();
            namesake.create(1, List.of(Member.of(1, "another"))).join();
            URI address = URI.create("http://127.0.0.1:" + seed.port().orElseThrow());
            AdminClient admin = AdminClient.builder()
                    .servers(List.of(address))
                    .token("admin" + SUFFIX)
                    .group(7)
                    .build();

            await().untilAsserted(() ->
                    assertThatThrownBy(admin::findHosts).hasMessageContaining("belongs to another cluster"));
        }
    }

    @Test
    void onlyTheAdminClientOfThisClusterIsServed() {
        RaftClient.Builder builder =
                RaftClient.builder().seeds(endpoint.uri().toString()).token("admin" + SUFFIX);
        try (RaftClient own = builder.cluster("shop").build();
                RaftClient other = builder.cluster("bank").build()) {
            assertThat(own.group(7).admin().members(endpoint.uri()).path("members"))
                    .hasSize(1);
            assertThatThrownBy(() -> other.group(7).admin().snapshot(endpoint.uri()))
                    .hasMessageContaining("belongs to cluster 'shop.7', not 'bank'");
        }
    }

    /** Sends a method, a path and an optional body. Returns the status and the response body. */
    private static String send(RaftEndpoint target, String caller, String operation) throws Exception {
        String[] words = (operation + " ").split(" ", 3);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(target.uri() + words[1]))
                .method(words[0], HttpRequest.BodyPublishers.ofString(words[2]));
        if (!caller.equals("none")) {
            request.header("Authorization", "Bearer " + caller + SUFFIX);
        }
        HttpResponse<String> response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
