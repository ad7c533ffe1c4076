package io.balsa.raft.remote.admin;

import io.balsa.raft.RaftNode;
import io.balsa.raft.remote.admin.json.Reply;
import io.balsa.raft.remote.admin.json.StrictJson;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Request;
import io.balsa.raft.remote.http.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Serves {@code /admin/digest}. The caller names its job and repeats the request until the job has ended; no request takes long,
 * however large the state is. A result is delivered once and never reused, because a file can be edited while the index stays
 * the same. Thread-safe.
 */
final class Digests {

    static final int MAX_JOBS = 8;

    private static final Duration POLL_WAIT = Duration.ofMillis(100);

    private record Key(int group, String job) {}

    private final Duration lease;
    private final Map<Key, DigestJob> named = new HashMap<>();
    private final List<DigestJob> cancelled = new ArrayList<>(); // their threads may still run

    /** @param lease how long a job lasts without a request */
    Digests(Duration lease) {
        this.lease = lease;
    }

    Response serve(RaftNode node, Request request) {
        Key key = new Key(
                request.group(),
                request.parameter(AdminRoute.JOB)
                        .filter(name -> name.matches("[\\w-]{1,64}"))
                        .orElseThrow(() -> new HttpProblem(400, "?job= must be 1 to 64 letters, digits or hyphens")));
        if (request.exchange().method().equals("DELETE")) {
            cancel(key);
            return Reply.json(200, Map.of());
        }
        long index = StrictJson.number(StrictJson.object(request.body(), Set.of("index")), "index")
                .orElse(-1);
        if (index < 0) {
            throw new HttpProblem(400, "the body needs 'index', a log index");
        }
        DigestJob job = findOrStart(key, node, index);
        try {
            Optional<Map<String, Object>> outcome = job.poll(POLL_WAIT);
            if (outcome.isPresent()) {
                forget(key, job);
            }
            return Reply.json(200, job.report(outcome));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new HttpProblem(503, "this server is stopping");
        }
    }

    private synchronized DigestJob findOrStart(Key key, RaftNode node, long index) {
        named.values().removeIf(job -> job.hasEnded() && job.isExpired());
        DigestJob known = named.get(key);
        if (known != null && known.index() == index) {
            return known;
        }
        cancel(key);
        if (named.size() >= MAX_JOBS || cancelled.size() >= MAX_JOBS) {
            throw new HttpProblem(503, "this server already computes " + MAX_JOBS + " digests; try again later");
        }
        try {
            DigestJob job = DigestJob.start(node, index, lease);
            named.put(key, job);
            return job;
        } catch (UnsupportedOperationException e) {
            throw new HttpProblem(501, String.valueOf(e.getMessage()));
        }
    }

    private synchronized void cancel(Key key) {
        cancelled.removeIf(DigestJob::hasEnded);
        DigestJob job = named.remove(key);
        if (job != null) {
            job.cancel();
            cancelled.add(job);
        }
    }

    private synchronized void forget(Key key, DigestJob job) {
        named.remove(key, job);
    }
}
