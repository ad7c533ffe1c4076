package io.balsa.raft.remote.server;

import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.protocol.Withdrawal;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The batches whose response has begun while queries are pending, so that their clients can withdraw some of those (ADR 248). An id cannot be
 * guessed, so only the batch's own client can use it. Thread-safe.
 */
final class SlowBatches {

    private final Map<String, RunningBatch> byId = new ConcurrentHashMap<>(); // bounded by the route's requests

    /** Keeps the batch until it closes, and returns its id. Called by the thread that started it. */
    String add(RunningBatch running) {
        String id = UUID.randomUUID().toString();
        running.onClose(() -> byId.remove(id));
        byId.put(id, running);
        return id;
    }

    /** Ignores a batch that has ended, or that runs on another endpoint behind the same load balancer. */
    void withdraw(String header) {
        Withdrawal withdrawal;
        try {
            withdrawal = Withdrawal.decode(header);
        } catch (IllegalArgumentException _) {
            throw new HttpProblem(400, Withdrawal.HEADER + " must be a batch's id, a space and a hexadecimal bitmap");
        }
        RunningBatch running = byId.get(withdrawal.batchId());
        if (running != null) {
            running.withdraw(withdrawal.items()::get, "the client has withdrawn the query");
        }
    }
}
