package io.balsa.raft.compatibility.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.Hold;
import io.balsa.raft.coordination.Holder;
import io.balsa.raft.coordination.KeyValue;
import io.balsa.raft.coordination.Lease;
import io.balsa.raft.remote.RaftClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A {@link Coordinator} that keeps one lease and one watch of all keys for as long as it runs.
 * Its own key is its name.
 */
public final class CoordinationClient {

    private static final String LOCK = "lock";
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration LONG_LEASE = Duration.ofHours(1);
    private static final Duration SHORT_LEASE = Duration.ofSeconds(5);

    private final String name;
    private final String seed;
    private final Coordinator coordinator;
    private final Lease lease;
    private final CompletableFuture<Void> watch;
    private volatile List<KeyValue> watched = List.of();
    private CompletableFuture<Hold> request = new CompletableFuture<>();
    private long revision;

    private CoordinationClient(String name, String seed) {
        this.name = name;
        this.seed = seed;
        coordinator = Coordinator.of(Client.connect(seed).group(0));
        lease = coordinator.lease(LONG_LEASE).join();
        watch = coordinator.watch("", keys -> watched = keys);
    }

    /** Takes the client's name and an endpoint. */
    public static void main(String[] args) {
        Steps.serve(new CoordinationClient(args[0], args[1])::run);
    }

    private void run(String command, List<String> arguments) {
        switch (command) {
            case "set" -> set(arguments.get(0));
            case "put" -> coordinator.put(arguments.get(0), arguments.get(1)).join();
            case "abandon" -> abandon(arguments.get(0));
            case "expect" -> expect(arguments);
            case "request-lock" -> request = coordinator.lock(LOCK, lease, name);
            case "expect-waiting" -> assertThat(request).isNotDone();
            case "expect-lock" -> expectLock();
            case "release" -> request.join().release().join();
            default -> throw new IllegalArgumentException(command);
        }
    }

    /** Fails unless the cluster still knows the lease, and the revision of the previous write. */
    private void set(String value) {
        revision =
                coordinator.compareAndSet(name, revision, value, lease).join().orElseThrow();
    }

    /** Leaves a key whose lease is no longer renewed. Closing the coordinator would revoke the lease. */
    private void abandon(String key) {
        try (RaftClient client = Client.connect(seed)) {
            Coordinator abandoned = Coordinator.of(client.group(0));
            abandoned.put(key, name, abandoned.lease(SHORT_LEASE).join()).join();
        }
    }

    private void expect(List<String> pairs) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(watched)
                        .extracting(key -> key.key() + "=" + key.value())
                        .containsExactlyInAnyOrderElementsOf(pairs));
        List<KeyValue> listed = coordinator.list("").join();
        // The other client may just have written the same value again, under a new revision.
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(watched).isEqualTo(listed));
        assertThat(watch).isNotDone();
    }

    private void expectLock() {
        Hold hold = request.join();
        assertThat(hold.isValid()).isTrue();
        assertThat(coordinator.holder(LOCK).join()).hasValue(new Holder(name, hold.token()));
    }
}
