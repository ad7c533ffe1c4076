package io.balsa.raft.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpHandler;
import io.balsa.raft.ClientAddresses;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.internal.shared.access.NodeAccess;
import io.balsa.raft.internal.shared.access.Profile;
import io.balsa.raft.remote.admin.AddressBook;
import io.balsa.raft.remote.admin.AdminApi;
import io.balsa.raft.remote.admin.HealthApi;
import io.balsa.raft.remote.host.HostAdmin;
import io.balsa.raft.remote.host.HostGroups;
import io.balsa.raft.remote.host.HostProbes;
import io.balsa.raft.remote.host.HostReports;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Exchange;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Request;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.remote.protocol.EndpointAddress;
import io.balsa.raft.remote.protocol.LargeCommands;
import io.balsa.raft.remote.protocol.WatchBatch;
import io.balsa.raft.remote.routing.JdkExchange;
import io.balsa.raft.remote.routing.Router;
import io.balsa.raft.remote.server.BatchRoute;
import io.balsa.raft.remote.server.Dispatcher;
import io.balsa.raft.remote.server.Groups;
import io.balsa.raft.remote.server.JettyListener;
import io.balsa.raft.remote.server.LeaderRedirect;
import io.balsa.raft.remote.server.LiveApi;
import io.balsa.raft.remote.server.WatchDispatcher;
import io.balsa.raft.remote.server.WatchRoute;
import io.balsa.raft.text.Endpoint;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.transport.http.LinkStatus;
import io.balsa.raft.transport.http.Tls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves a node or a host to {@link RaftClient}s and operators over HTTP, and announces its address to the other members. Give every node
 * an endpoint. The endpoint may start before or after its node, and never closes the node. Thread-safe.
 *
 * <pre>{@code
 * RaftEndpoint endpoint = RaftEndpoint.builder(node).listen("127.0.0.1:8001").admin().start();
 * }</pre>
 */
public final class RaftEndpoint implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RaftEndpoint.class);

    private final URI uri;
    private final Router router;
    private final LiveApi live;
    private final WatchDispatcher watches;
    private final Optional<JettyListener> listener;
    private final Announcer announcer;

    private RaftEndpoint(
            Groups groups,
            URI uri,
            Router router,
            LiveApi live,
            WatchDispatcher watches,
            Optional<JettyListener> listener) {
        this.uri = uri;
        this.router = router;
        this.live = live;
        this.watches = watches;
        this.listener = listener;
        Optional<SSLContext> tls = listener.flatMap(JettyListener::tls);
        WatchRefusals refusals =
                new WatchRefusals(() -> router.overloadedRequests(WatchBatch.PATH), watches::refusedWatches);
        announcer = new Announcer(
                groups.self(), groups.clientAddresses(), uri, () -> tls.flatMap(Tls::renewalFailure), refusals);
        announcer.start();
        LOG.info("node={} cluster={} serves clients at {}", groups.self().value(), groups.cluster(), uri);
    }

    /** A builder for an endpoint that serves this node as group 0. */
    public static Builder builder(RaftNode node) {
        return new Builder(
                Groups.of(Objects.requireNonNull(node, "node")),
                NodeAccess.of(node).profile());
    }

    /** A builder for an endpoint that serves all groups of this host, including those created later. */
    public static Builder builder(RaftHost host) {
        Builder builder = new Builder(new HostGroups(Objects.requireNonNull(host, "host")), Profile.of(host));
        builder.host = Optional.of(host);
        return builder;
    }

    /** The advertised base URL, without a trailing slash. */
    public URI uri() {
        return uri;
    }

    /** The port of the endpoint's own listener; empty if it is mounted. */
    public OptionalInt port() {
        return listener.stream().mapToInt(JettyListener::port).findAny();
    }

    /** A handler for a context of the JDK's HTTP server, whose executor must run requests concurrently. */
    public HttpHandler handler() {
        return exchange -> {
            serve(new JdkExchange(exchange));
            exchange.close();
        };
    }

    /**
     * Serves one request of any server, and blocks until the response is sent. After an exception, abort the connection.
     *
     * <p>A watch request blocks for seconds.
     */
    public void serve(Exchange exchange) throws IOException {
        if (announcer.isClosed()) {
            Response.error(410, "this endpoint is closed").sendTo(exchange);
        } else {
            router.serve(exchange);
        }
    }

    /** Stops serving, within about a second. Clients retry their pending requests on other nodes. Idempotent. */
    @Override
    public void close() {
        announcer.close();
        live.close();
        watches.close();
        listener.ifPresent(JettyListener::close);
    }

    /** Builds an endpoint. By default it serves loopback only, without the admin API. Not thread-safe. */
    public static final class Builder {

        private final Groups groups;
        private final Duration maxQueueDelay;
        private final int maxCommandBytes; // 0 if unknown
        private final List<Route> extraRoutes = new ArrayList<>();
        private Optional<RaftHost> host = Optional.empty();
        private Optional<URI> listen = Optional.empty();
        private Optional<EndpointAddress> advertised = Optional.empty();
        private Optional<SSLContext> tls = Optional.empty();
        private Optional<GroupQueries> queries = Optional.empty();
        private Optional<Path> backupDirectory = Optional.empty();
        private Supplier<List<LinkStatus>> links = List::of;
        private AccessControl access = AccessControl.builder().build();
        private Limits limits = Limits.defaults();
        private boolean hasOwnLimits;
        private boolean plaintext;
        private boolean admin;
        private boolean livePage;

        Builder(Groups groups) {
            this(groups, Optional.empty());
        }

        private Builder(Groups groups, Optional<Profile> limit) {
            JacksonAnnotations.reportIfTooOld();
            this.groups = groups;
            maxCommandBytes = limit.map(Profile::maxCommandBytes).orElse(0);
            maxQueueDelay = limit.map(Profile::maxQueueDelay).orElse(Duration.ZERO);
        }

        /** The {@code host:port} to bind. The default is a free port on 127.0.0.1. */
        public Builder listen(String address) {
            listen = Optional.of(Endpoint.parse(address).toUri());
            return this;
        }

        /** The URL or {@code host:port} at which clients reach this endpoint. The default is the listen address. */
        public Builder advertise(String address) {
            EndpointAddress parsed = EndpointAddress.parse(address);
            if (parsed.server().isWildcard()) {
                throw new IllegalArgumentException(
                        "clients cannot connect to the advertised address '" + address + "'");
            }
            advertised = Optional.of(parsed);
            return this;
        }

        /** Serves TLS 1.3. The context's trust decides which client certificates are accepted. */
        public Builder tls(SSLContext context) {
            tls = Optional.of(context);
            return this;
        }

        /** Serves TLS with {@link Tls#newContext}. Throws {@link UncheckedIOException} if the files cannot be used. */
        public Builder tls(Tls certificates) {
            return tls(ClientTls.contextOf(certificates));
        }

        /** Who may do what. By default, loopback callers may do everything that is enabled. */
        public Builder access(AccessControl control) {
            access = Objects.requireNonNull(control, "control");
            return this;
        }

        /** Serves other machines without TLS: see {@link AccessControl#allowingPlaintext}. */
        public Builder plaintext() {
            plaintext = true;
            return this;
        }

        /** Answers queries with this function instead of {@link RaftNode#query}. It runs on the apply thread, never on a view. */
        public Builder queries(GroupQueries handler) {
            queries = Optional.of(handler);
            return this;
        }

        /**
         * Replaces {@link Limits#defaults}. Without this call, the endpoint also takes one batch at a time that is as large as a
         * {@code maxCommandBytes} above 4 MiB needs. With it, {@link Limits#maxRequestBytes} limits every batch.
         */
        public Builder limits(Limits limits) {
            this.limits = Objects.requireNonNull(limits, "limits");
            hasOwnLimits = true;
            return this;
        }

        /** Enables the routes below {@code /admin}. Status and health are always served. */
        public Builder admin() {
            admin = true;
            return this;
        }

        /** Enables the live page at {@code /ui/}. */
        public Builder livePage() {
            livePage = true;
            return this;
        }

        /** Adds the state of the peer connections to the status, for example from {@link HttpTransport#links}. */
        public Builder links(Supplier<List<LinkStatus>> source) {
            links = Objects.requireNonNull(source, "source");
            return this;
        }

        /** Where a backup is staged until it is downloaded. The default is the JVM's temporary directory. */
        public Builder backupDirectory(Path directory) {
            backupDirectory = Optional.of(directory);
            return this;
        }

        /** Adds a route of the application. Built-in routes take precedence. */
        public Builder route(Route route) {
            extraRoutes.add(Objects.requireNonNull(route, "route"));
            return this;
        }

        /**
         * Starts serving on the endpoint's own port.
         *
         * @throws IllegalArgumentException if the address is unprotected, or is a wildcard and none is advertised
         * @throws UncheckedIOException if the address cannot be bound
         */
        public RaftEndpoint start() {
            URI local = listen.orElse(URI.create("http://127.0.0.1:0"));
            InetSocketAddress address = new InetSocketAddress(local.getHost(), local.getPort());
            if (address.isUnresolved()) {
                throw new IllegalArgumentException("cannot resolve the listen address " + local.getAuthority());
            }
            if (plaintext && tls.isPresent()) {
                throw new IllegalArgumentException("choose either TLS or plaintext, not both");
            }
            effectiveAccess().checkListener(address.getAddress(), tls);
            if (address.getAddress().isAnyLocalAddress() && advertised.isEmpty()) {
                throw new IllegalArgumentException(
                        "listening on " + local.getAuthority() + " needs an advertised address that clients can reach");
            }
            Optional<URI> announced = advertised.map(given -> given.toAdvertisedUri(tls.isPresent()));
            if (tls.isPresent() && announced.filter(uri -> !isHttps(uri)).isPresent()) {
                throw new IllegalArgumentException(
                        "an endpoint with TLS must advertise https, not " + announced.orElseThrow());
            }
            if (tls.isEmpty() && isHttps(local)) {
                throw new IllegalArgumentException("listening on " + local + " needs TLS");
            }
            LiveApi live = new LiveApi(groups::node, addressBook());
            WatchDispatcher watches = new WatchDispatcher(groups, queries, limits);
            List<Route> routes = routes(live, watches);
            Router router = new Router(routes, effectiveAccess(), limits);
            int maxRequests = (routes.size() + 1) * limits.maxConcurrentRequests(); // refused uploads count as a route
            JettyListener listener =
                    new JettyListener("raft-" + groups.self().value() + "-endpoint", address, tls, maxRequests, router);
            if (extraRoutes.stream().anyMatch(route -> route.handler() instanceof LeaderRedirect)) {
                listener.acceptAmbiguousPaths();
            }
            URI uri = announced.orElseGet(() -> EndpointAddress.parse(local.getHost() + ":" + listener.port())
                    .toUri(tls.isPresent()));
            return new RaftEndpoint(groups, uri, router, live, watches, Optional.of(listener));
        }

        /**
         * Creates an endpoint without a listener. Pass it requests through {@link RaftEndpoint#handler} or
         * {@link RaftEndpoint#serve}.
         *
         * @throws IllegalStateException if no address is advertised, or a listen address or TLS is set
         */
        public RaftEndpoint mount() {
            if (advertised.isEmpty() || listen.isPresent() || tls.isPresent()) {
                throw new IllegalStateException(
                        "a mounted endpoint needs advertise(url), and takes its port and TLS from the host server");
            }
            LiveApi live = new LiveApi(groups::node, addressBook());
            WatchDispatcher watches = new WatchDispatcher(groups, queries, limits);
            Router router = new Router(routes(live, watches), effectiveAccess(), limits);
            URI uri = advertised.get().toAdvertisedUri(/* tls= */ false);
            return new RaftEndpoint(groups, uri, router, live, watches, Optional.empty());
        }

        private static boolean isHttps(URI uri) {
            return uri.getScheme().equals("https");
        }

        private AccessControl effectiveAccess() {
            AccessControl chosen = plaintext ? access.allowingPlaintext() : access;
            AccessControl bound =
                    listen.map(URI::getHost).map(chosen::allowingHost).orElse(chosen);
            return advertised
                    .map(address -> bound.allowingHost(address.server().toUri().getHost()))
                    .orElse(bound);
        }

        private AddressBook addressBook() {
            ClientAddresses addresses = groups.clientAddresses();
            return node -> Optional.ofNullable(addresses.known().get(node));
        }

        private List<Route> routes(LiveApi live, WatchDispatcher watches) {
            List<Route> routes = new ArrayList<>();
            routes.add(BatchRoute.of(new Dispatcher(groups, queries, limits), limits, maxLargeBytes(), maxQueueDelay));
            routes.add(WatchRoute.of(watches, limits));
            routes.add(new Route("GET", "/groups", AdminApi.INSPECT, 0, this::listGroups, Route.Scope.ANY_GROUPS));
            host.ifPresent(served -> routes.addAll(hostRoutes(served, live)));
            routes.addAll(new HealthApi(groups::node, addressBook(), links).routes());
            if (admin) {
                routes.addAll(new AdminApi(groups::node, addressBook(), backupDirectory).routes());
            }
            if (livePage) {
                routes.addAll(live.routes());
            }
            routes.addAll(extraRoutes);
            if (!admin) {
                for (String method : List.of("GET", "POST", "DELETE")) {
                    routes.add(Route.of(
                            method,
                            "/admin/*",
                            Set.of(Right.values()),
                            _ -> Response.error(404, "the admin API is not enabled on this endpoint")));
                }
            }
            return routes;
        }

        /** The limit for a batch with a large command; 0 if {@link Limits#maxRequestBytes} applies to every batch. */
        private int maxLargeBytes() {
            int neededBytes =
                    maxCommandBytes > LargeCommands.ORDINARY_BYTES ? maxCommandBytes + LargeCommands.ENVELOPE_BYTES : 0;
            if (hasOwnLimits && limits.maxRequestBytes() < neededBytes) {
                LOG.warn(
                        "The endpoint of node {} has a maxRequestBytes of {}, so clients cannot use all of the maxCommandBytes of {};"
                                + " raise it to {}, or keep the default limits",
                        groups.self().value(),
                        limits.maxRequestBytes(),
                        maxCommandBytes,
                        neededBytes);
            }
            return hasOwnLimits ? 0 : neededBytes;
        }

        /** These precede the routes of one group, some of which have the same paths. */
        private List<Route> hostRoutes(RaftHost served, LiveApi live) {
            List<Route> routes = new ArrayList<>(new HostProbes(served).routes());
            routes.addAll(new HostReports(served, links).routes());
            if (admin) {
                routes.addAll(new HostAdmin(served).routes());
            }
            if (livePage) {
                routes.add(live.overview());
            }
            return routes;
        }

        private Response listGroups(Request request) {
            List<Integer> visible = groups.ids().stream()
                    .filter(id -> request.caller().may(Right.READ, id)
                            || request.caller().may(Right.ADMIN, id))
                    .toList();
            return Response.of(200, "application/json", ("{\"groups\":" + visible + "}\n").getBytes(UTF_8));
        }
    }
}
