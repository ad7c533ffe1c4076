package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.Applied;
import io.balsa.raft.examples.kvstore.protocol.HttpContract;
import io.balsa.raft.examples.kvstore.protocol.Json;
import io.balsa.raft.examples.kvstore.state.Bytes;
import io.balsa.raft.examples.kvstore.state.KeyScan;
import io.balsa.raft.examples.kvstore.state.KvCodec;
import io.balsa.raft.examples.kvstore.state.KvCommand;
import io.balsa.raft.examples.kvstore.state.KvEntry;
import io.balsa.raft.examples.kvstore.state.KvResult;
import io.balsa.raft.remote.http.Response;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Converts command and read results to HTTP replies. */
final class KvAnswers {

    /** The cost of one JSON list element in the {@link JsonBudget}, in addition to its key and value. */
    static final long ITEM_BYTES = 32;

    private KvAnswers() {}

    static Response json(int status, Object body) {
        return Response.of(status, HttpContract.JSON, JsonMapper.shared().writeValueAsBytes(body));
    }

    /** Status 504: the write may or may not take effect. */
    static Response outcomeUnknown() {
        return json(504, Map.of("outcome", "unknown"));
    }

    /** Returns the keys whose values the response to this command may contain. */
    static List<String> returnedKeys(KvCommand command) {
        if (command instanceof KvCommand.Batch batch) {
            return batch.commands().stream()
                    .filter(KvCommand.Get.class::isInstance)
                    .map(get -> ((KvCommand.Get) get).key())
                    .toList();
        }
        return command instanceof KvCommand.CompareAndSet cas ? List.of(cas.key()) : List.of();
    }

    /** Builds the response to an applied command. */
    static Response written(KvCommand command, Applied applied) {
        KvResult result = KvCodec.decodeResult(applied.result());
        return switch (result.status()) {
            case DONE, ABSENT ->
                command instanceof KvCommand.Put ? position(applied) : json(200, done(command, result, applied));
            case MISMATCH -> {
                Map<String, @Nullable Object> actual = new LinkedHashMap<>();
                Json.putValue(actual, "actual", result.value());
                yield json(409, actual);
            }
            case REFUSED -> Response.error(409, reasonIn(result));
            case INVALID -> Response.error(400, reasonIn(result));
        };
    }

    /** Builds the most frequent response without the JSON library, which is slow until the JIT has compiled it. */
    private static Response position(Applied applied) {
        String json = "{\"index\":" + applied.index() + ",\"term\":" + applied.term() + "}";
        return Response.of(200, HttpContract.JSON, json.getBytes(StandardCharsets.US_ASCII));
    }

    private static String reasonIn(KvResult result) {
        return result.value().flatMap(Bytes::asText).orElse("the command was not understood");
    }

    private static Map<String, @Nullable Object> done(KvCommand command, KvResult result, Applied applied) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("index", applied.index());
        json.put("term", applied.term());
        if (command instanceof KvCommand.Delete || command instanceof KvCommand.Expire) {
            json.put("existed", result.status() == KvResult.Status.DONE);
        } else if (command instanceof KvCommand.Increment) {
            json.put(
                    "value",
                    result.value().flatMap(Bytes::asText).map(Long::valueOf).orElse(null));
        } else if (command instanceof KvCommand.Batch) {
            json.put("results", results(result.value().map(KvCodec::decodeAll).orElse(List.of())));
        }
        return json;
    }

    private static List<Map<String, @Nullable Object>> results(List<KvResult> results) {
        List<Map<String, @Nullable Object>> list = new ArrayList<>();
        for (KvResult result : results) {
            Map<String, @Nullable Object> one = new LinkedHashMap<>();
            one.put("status", result.status().name().toLowerCase(Locale.ROOT));
            if (result.value().isPresent()) {
                Json.putValue(one, "value", result.value());
            }
            list.add(one);
        }
        return list;
    }

    static Map<String, @Nullable Object> page(KeyScan.Page page) {
        List<Map<String, @Nullable Object>> entries = new ArrayList<>();
        page.entries().forEach(entry -> {
            Map<String, @Nullable Object> one = new LinkedHashMap<>();
            one.put("key", entry.getKey());
            one.putAll(entry(entry.getValue(), page.now()));
            entries.add(one);
        });
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("entries", entries);
        json.put("next", page.next().orElse(null));
        return json;
    }

    /** Returns an entry in the JSON format that a put also accepts. */
    static Map<String, @Nullable Object> entry(KvEntry entry, long now) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        Json.putValue(json, "value", Optional.of(entry.value()));
        OptionalLong ttl = entry.ttlMillis(now);
        json.put("ttlMillis", ttl.isPresent() ? ttl.getAsLong() : null);
        return json;
    }
}
