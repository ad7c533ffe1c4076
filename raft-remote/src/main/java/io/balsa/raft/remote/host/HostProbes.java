package io.balsa.raft.remote.host;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftHost;
import io.balsa.raft.remote.admin.json.Reply;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Route;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The liveness and readiness probes, which cover the whole host unless they name a group. Thread-safe. */
public final class HostProbes {

    private static final int REUSE_FACTOR = 10;
    private static final long MAX_REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RaftHost host;
    private @Nullable RaftHealth latest;
    private long expiryNanos;

    public HostProbes(RaftHost host) {
        this.host = host;
    }

    public List<Route> routes() {
        return List.of(probe("live", RaftHealth::live), probe("ready", RaftHealth::ready));
    }

    private Route probe(String name, Predicate<RaftHealth> verdict) {
        return Route.of("GET", "/health/" + name, Set.of(), request -> {
            boolean good = verdict.test(request.parameter("group").isPresent() ? health(request.group()) : health());
            return Reply.json(good ? 200 : 503, Map.of(name, good));
        });
    }

    private RaftHealth health(int group) {
        try {
            return new HostGroups(host).node(group).health();
        } catch (HttpProblem e) {
            if (e.status() != 503) {
                throw e;
            }
            return new RaftHealth(false, false, List.of()); // the cause of a failure is not public
        }
    }

    /** A check visits every group and probes need no credentials, so a result is reused in proportion to its cost. */
    private synchronized RaftHealth health() {
        long startNanos = System.nanoTime();
        if (latest == null || startNanos - expiryNanos >= 0) {
            latest = host.health();
            long endNanos = System.nanoTime();
            expiryNanos = endNanos + Math.min(REUSE_FACTOR * (endNanos - startNanos), MAX_REUSE_NANOS);
        }
        return latest;
    }
}
