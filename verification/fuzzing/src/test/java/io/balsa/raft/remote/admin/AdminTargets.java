package io.balsa.raft.remote.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.GroupException;
import io.balsa.raft.GroupResults;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fuzzing.Samples;
import io.balsa.raft.fuzzing.Target;
import io.balsa.raft.remote.admin.json.AdminJson;
import io.balsa.raft.remote.admin.json.ClusterIdentity;
import io.balsa.raft.remote.admin.json.QueryParameters;
import io.balsa.raft.remote.admin.json.StrictJson;
import io.balsa.raft.remote.host.HostAdmin;
import io.balsa.raft.remote.host.HostReports;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Exchange;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.remote.routing.Router;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** The parsers of HTTP requests and of the admin API's JSON. No server runs. */
public final class AdminTargets {

    private static final int MAX_LINES = 16;
    private static final String TOKEN = "0123456789abcdef";

    private AdminTargets() {}

    public static List<Target<?>> all() {
        return List.of(
                request(),
                hostRequest(),
                clusterHeader(),
                Target.ofText("admin-route", AdminRoute::of)
                        .throwing(HttpProblem.class)
                        .seededWith("/admin/members/12/promote", "/admin/snapshot/export"),
                body(
                        "new-member",
                        AdminJson::readNewMember,
                        Map.of("id", 4, "address", "a:1", "voter", true, "replace", 3)),
                body("member-address", AdminJson::readAddress, Map.of("address", "a:1")),
                body("priority", AdminJson::readPriority, Map.of("priority", 10)),
                body("transfer", AdminJson::readTarget, Map.of("target", 2)),
                body("activation", AdminJson::readActivation, Map.of("library", 3, "application", 2)),
                Target.ofBytes("cluster-report", json -> ClusterIdentity.in(new HttpAnswer(200, json).json()))
                        .throwing(HttpCallException.class)
                        .checking((json, identity) -> new HttpAnswer(200, json).field("cluster"))
                        .seededWith(json(Map.of(
                                "cluster",
                                "shop",
                                "historyId",
                                "05",
                                "members",
                                List.of(AdminJson.member(Member.of(1000000, "a:1"), id -> true))))));
    }

    private static <T> Target<T> body(String name, Target.Conversion<byte[], T> parser, Map<String, ?> seed) {
        return Target.ofBytes(name, parser)
                .throwing(IllegalArgumentException.class)
                .seededWith(json(seed));
    }

    private static byte[] json(Map<String, ?> fields) {
        return StrictJson.write(new TreeMap<>(fields));
    }

    /** The router refuses with a status, and turns a handler's unexpected exception into status 500. */
    private static Target<?> served(String name, Router router) {
        return Target.ofText(name, text -> {
            TextExchange exchange =
                    new TextExchange(text.lines().limit(MAX_LINES).toList(), new AtomicInteger());
            router.serve(exchange);
            Target.require(exchange.status.get() < 500, "the request causes a server error");
            return Optional.of(exchange.status.get()).filter(status -> status == 200);
        });
    }

    private static Target<?> request() {
        Route.Handler handler = request -> {
            OwnOrigin.refuseCrossOrigin(request.exchange());
            request.parameters().forEach(QueryParameters::number);
            return Response.of(200, "text/plain", request.body());
        };
        Router router = new Router(
                List.of(
                        Route.of("GET", "/status", Right.READ, handler),
                        Route.of("POST", "/admin/*", Right.ADMIN, handler)),
                AccessControl.builder()
                        .token("operator", TOKEN, Set.of(Right.ADMIN))
                        .anonymous(Set.of(Right.READ))
                        .build(),
                Limits.defaults());
        String basic = Base64.getEncoder().encodeToString(("user:" + TOKEN).getBytes(UTF_8));
        return served("http-request", router)
                .seededWith(
                        "GET\n/status\ngroup=%37\n\nHost:[::1]:1\nSec-Fetch-Site:none",
                        "POST\n/admin/x\ngroup=7&ifIndex=9\n{}\nContent-Length:2\nAuthorization:Bearer " + TOKEN,
                        "POST\n/admin/x\n\n{}\nHost:127.0.0.1:1\nOrigin:http://127.0.0.1:1\nAuthorization:Basic "
                                + basic);
    }

    /** The admin routes and the list of groups, on a host whose operations all succeed. */
    private static Target<?> hostRequest() {
        RaftHost host = stub(RaftHost.class, method -> switch (method) {
            case "identity" -> Samples.IDENTITY;
            case "groups" -> new TreeSet<>(Set.of(0, 7, Integer.MAX_VALUE));
            case "group" -> throw new GroupException(7, GroupException.Reason.FAILED, "is a stub");
            default -> CompletableFuture.completedFuture(new GroupResults(new TreeSet<>(), new TreeMap<>()));
        });
        List<Route> routes = new ArrayList<>(new HostAdmin(host).routes());
        new HostReports(host, List::of)
                .routes().stream()
                        .filter(route -> route.matches("/host/groups"))
                        .forEach(routes::add);
        AccessControl access =
                AccessControl.builder().anonymous(Set.of(Right.ADMIN)).build();
        return served("host-request", new Router(routes, access, Limits.defaults()))
                .seededWith(
                        "GET\n/host/groups\nfrom=7&limit=1&only=problems",
                        "GET\n/host/groups\nfrom=2147483647&limit=1000&only=leaders",
                        post("group/create", "group=7", Map.of("members", "1=a:1,2=b:1")),
                        post("group/create", "group=7", Map.of("members", "1=a:1", "library", 3, "application", 2)),
                        post("group/join", "group=7", Map.of("members", "1 = a:1")),
                        post("group/delete", "group=0", Map.of()),
                        post("host/replace", "", Map.of("replace", 3, "id", 4, "address", "d:1")));
    }

    private static String post(String route, String query, Map<String, ?> body) {
        return String.join("\n", "POST", "/admin/" + route, query, new String(json(body), UTF_8), "Host:127.0.0.1:1");
    }

    private static Target<?> clusterHeader() {
        NodeIdentity identity = new NodeIdentity("shop.7", Samples.ONE, 77);
        RaftNode node = stub(RaftNode.class, method -> method.equals("identity") ? identity : Optional.of("05"));
        return Target.ofText("cluster-header", text -> {
                    List<String> lines = List.of(ClusterIdentity.HEADER + ":" + text);
                    ClusterIdentity.check(new TextExchange(lines, new AtomicInteger()), node, 7);
                    return text;
                })
                .throwing(HttpProblem.class)
                .checking((input, text) ->
                        Target.require(text.matches("(shop(\\.7)?)?(/(05)?)?"), "another cluster is accepted"))
                .seededWith("shop", "shop.7/05", "/05");
    }

    /** An object whose results depend only on the method's name. */
    private static <T> T stub(Class<T> type, Function<String, Object> results) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> results.apply(method.getName())));
    }

    /** A request whose lines are the method, the path, the query, the body and the headers. */
    private record TextExchange(List<String> lines, AtomicInteger status) implements Exchange {

        private String line(int number) {
            return number < lines.size() ? lines.get(number) : "";
        }

        @Override
        public String method() {
            return line(0);
        }

        @Override
        public String path() {
            return line(1);
        }

        @Override
        public String rawQuery() {
            return line(2);
        }

        @Override
        public InputStream body() {
            return new ByteArrayInputStream(line(3).getBytes(UTF_8));
        }

        @Override
        public Optional<String> header(String name) {
            String prefix = name + ":";
            return lines.stream()
                    .filter(line -> line.startsWith(prefix))
                    .findFirst()
                    .map(line -> line.substring(prefix.length()));
        }

        @Override
        public InetAddress remoteAddress() {
            return InetAddress.getLoopbackAddress();
        }

        @Override
        public boolean isSecure() {
            return false;
        }

        @Override
        public Optional<X509Certificate> certificate() {
            return Optional.empty();
        }

        @Override
        public OutputStream respond(int code, Map<String, String> headers, long length) {
            status.set(code);
            return OutputStream.nullOutputStream();
        }
    }
}
