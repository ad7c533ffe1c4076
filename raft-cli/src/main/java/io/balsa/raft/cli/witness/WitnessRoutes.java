package io.balsa.raft.cli.witness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RaftNode;
import io.balsa.raft.micrometer.RaftMeterBinder;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.admin.AdminApi;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.http.Route;
import io.balsa.raft.remote.server.LeaderRedirect;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.List;
import java.util.Set;

/** What a witness serves besides health: the admin API, Prometheus metrics, and a redirect for every other path. */
final class WitnessRoutes {

    private WitnessRoutes() {}

    static RaftEndpoint.Builder addTo(RaftEndpoint.Builder endpoint, RaftNode node) {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        RaftMeterBinder meters = new RaftMeterBinder(node);
        meters.bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        endpoint.admin().route(Route.of("GET", "/metrics", AdminApi.INSPECT, _ -> {
            meters.refresh();
            return Response.of(
                    200,
                    "text/plain; version=0.0.4; charset=utf-8",
                    registry.scrape().getBytes(UTF_8));
        }));
        int maxBodyBytes = Limits.defaults().maxRequestBytes();
        for (String method : List.of("GET", "PUT", "POST", "DELETE")) {
            endpoint.route(new Route(method, "/*", Set.of(Right.values()), maxBodyBytes, new LeaderRedirect(node)));
        }
        return endpoint;
    }
}
