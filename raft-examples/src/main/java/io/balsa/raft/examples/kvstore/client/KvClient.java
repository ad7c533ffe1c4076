package io.balsa.raft.examples.kvstore.client;

import io.balsa.raft.examples.kvstore.protocol.HttpContract;
import io.balsa.raft.examples.kvstore.protocol.HttpUrls;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.ClusterHttpClient;
import io.balsa.raft.remote.admin.HttpAnswer;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A thread-safe client of the store. {@link ClusterHttpClient} finds the leader and retries when that is safe.
 *
 * <p>A write whose outcome is unknown is not retried, because the duplicate could overwrite a later write.
 * {@link UnknownOutcome#RETRY} is for keys with a single writer that waits for each reply; it never applies to
 * compare-and-set.
 */
public final class KvClient {

    /** What to do about a put or delete that may or may not have happened. */
    public enum UnknownOutcome {
        FAIL,
        RETRY
    }

    private final AdminClient admin;
    private final UnknownOutcome unknownOutcome;

    /** Creates a client for the servers at these client addresses. No request takes longer than {@code timeout}. */
    public KvClient(List<URI> cluster, Duration timeout, UnknownOutcome unknownOutcome) {
        this(AdminClient.builder().servers(cluster).timeout(timeout).build(), unknownOutcome);
    }

    /** Shares the servers, credentials and connections of {@code admin}. */
    public KvClient(AdminClient admin, UnknownOutcome unknownOutcome) {
        this.admin = admin;
        this.unknownOutcome = unknownOutcome;
    }

    public AdminClient admin() {
        return admin;
    }

    /** Sends the next request to this server first, instead of to the server that replied last. */
    public void beginWith(URI server) {
        admin.http().beginWith(server);
    }

    /** Sets a key, waits for the commit, and returns the write's log index. */
    public long put(String key, byte[] value) {
        HttpAnswer answer = send("PUT", pathOf(key), value, unknownOutcome);
        answer.requireSuccess();
        return answer.json().path("index").asLong(0);
    }

    /** Returns the key's current value, using a linearizable read. */
    public Optional<byte[]> get(String key) {
        return read(pathOf(key));
    }

    /** Returns the key's value from the replying server's own copy, which may be stale. */
    public Optional<byte[]> getLocal(String key) {
        return read(pathOf(key) + "?consistency=local");
    }

    /** Returns the key's value. The query string selects the consistency, as in {@code consistency=lease}. */
    public Optional<byte[]> get(String key, String query) {
        return read(pathOf(key) + "?" + query);
    }

    private Optional<byte[]> read(String path) {
        HttpAnswer answer = send("GET", path, new byte[0], UnknownOutcome.RETRY);
        if (isAbsent(answer)) {
            return Optional.empty();
        }
        answer.requireSuccess();
        return Optional.of(answer.body());
    }

    /** Deletes a key, waits for the commit, and returns whether the key existed. */
    public boolean delete(String key) {
        HttpAnswer answer = send("DELETE", pathOf(key), new byte[0], unknownOutcome);
        answer.requireSuccess();
        return answer.json().path("existed").asBoolean(true);
    }

    /**
     * Sends any request and returns the response, even if it is a refusal. After an unknown outcome, a read is retried.
     * A put or delete is retried only with {@link UnknownOutcome#RETRY}.
     */
    public HttpAnswer ask(String method, String path, byte[] body) {
        boolean mayRepeat = method.equals("PUT") || method.equals("DELETE");
        return send(method, path, body, mayRepeat ? unknownOutcome : UnknownOutcome.FAIL);
    }

    /**
     * Sets a key if it has the expected value. Returns empty on success, and otherwise the server's response, which
     * contains the actual value.
     */
    public Optional<JsonNode> compareAndSet(String key, @Nullable String expect, @Nullable String value) {
        Map<String, @Nullable String> body = new LinkedHashMap<>();
        body.put("expect", expect);
        body.put("value", value);
        HttpAnswer answer =
                send("POST", pathOf(key) + "/cas", JsonMapper.shared().writeValueAsBytes(body), UnknownOutcome.FAIL);
        if (answer.status() == 409) {
            return Optional.of(answer.json());
        }
        answer.requireSuccess();
        return Optional.empty();
    }

    /** Returns whether the store reports the key as absent. The status is not enough: any HTTP server can reply 404. */
    public static boolean isAbsent(HttpAnswer answer) {
        return answer.status() == 404 && answer.field("error").equals(HttpContract.NO_SUCH_KEY);
    }

    private HttpAnswer send(String method, String path, byte[] body, UnknownOutcome whenUnknown) {
        return whenUnknown == UnknownOutcome.RETRY
                ? admin.http().sendIdempotent(method, path, body)
                : admin.http().send(method, path, body);
    }

    private static String pathOf(String key) {
        return "/kv/" + HttpUrls.encodeKey(key);
    }
}
