package io.balsa.raft.examples.kvstore.client;

import io.balsa.raft.examples.kvstore.protocol.HttpContract;
import io.balsa.raft.examples.kvstore.protocol.HttpUrls;
import io.balsa.raft.examples.kvstore.protocol.StrictJson;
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

    /** A client of the cluster with these client addresses; no request takes longer than {@code timeout}. */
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

    /** Asks this server first the next time, instead of the one that answered last. */
    public void beginWith(URI server) {
        admin.http().beginWith(server);
    }

    /** Sets a key. Returns when that is committed: the index at which it is. */
    public long put(String key, byte[] value) {
        HttpAnswer answer = send("PUT", pathOf(key), value, unknownOutcome);
        answer.requireSuccess();
        return answer.json().path("index").asLong(0);
    }

    /** The value of a key as of now, whichever server answers. */
    public Optional<byte[]> get(String key) {
        return read(pathOf(key));
    }

    /** The value of a key as the server that answers has it, which may be old. */
    public Optional<byte[]> getLocal(String key) {
        return read(pathOf(key) + "?consistency=local");
    }

    /** The value of a key, as fresh as this query asks for. */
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

    /** Makes a key absent. Returns when that is committed: whether it was there before. */
    public boolean delete(String key) {
        HttpAnswer answer = send("DELETE", pathOf(key), new byte[0], unknownOutcome);
        answer.requireSuccess();
        return answer.json().path("existed").asBoolean(true);
    }

    /**
     * Asks the store for anything; what was refused is an answer. If it cannot be known what happened, only a read is
     * asked for again, and a put or delete if this client is told to.
     */
    public HttpAnswer ask(String method, String path, byte[] body) {
        boolean mayRepeat = method.equals("PUT") || method.equals("DELETE");
        return send(method, path, body, mayRepeat ? unknownOutcome : UnknownOutcome.FAIL);
    }

    /** Sets a key if it holds what is expected: empty if it did, else the answer of the server with the actual value. */
    public Optional<JsonNode> compareAndSet(String key, @Nullable String expect, @Nullable String value) {
        Map<String, @Nullable String> body = new LinkedHashMap<>();
        body.put("expect", expect);
        body.put("value", value);
        HttpAnswer answer = send("POST", pathOf(key) + "/cas", StrictJson.write(body), UnknownOutcome.FAIL);
        if (answer.status() == 409) {
            return Optional.of(answer.json());
        }
        answer.requireSuccess();
        return Optional.empty();
    }

    /** Whether the store says that the key is absent. Any HTTP server can answer 404. */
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
