package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.examples.kvstore.protocol.HttpUrls;
import io.balsa.raft.examples.kvstore.protocol.Json;
import io.balsa.raft.examples.kvstore.state.Bytes;
import io.balsa.raft.examples.kvstore.state.KvCodec;
import io.balsa.raft.examples.kvstore.state.KvCommand;
import io.balsa.raft.remote.http.HttpProblem;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;

/** Parses HTTP requests into commands. */
final class KvRequests {

    private static final int MAX_BATCH = 10_000;
    private static final String TTL = "ttlMillis";
    private static final Set<String> COMMON_FIELDS = Set.of("op", "key");
    private static final Set<String> ALL_FIELDS = Set.of("op", "key", "value", "valueBase64", "expect", "by", TTL);

    private KvRequests() {}

    /** Parses a write request into its command. */
    static KvCommand command(Route route, Request request) {
        boolean puts = request.method().equals("PUT");
        Query query = Query.of(request.target());
        query.allowOnly(puts ? List.of(TTL, "format") : List.of());
        byte[] body = request.body();
        if (!puts || query.wantsJson()) {
            request.reserveForJson(body.length);
        }
        try {
            return switch (route.kind()) {
                case CAS -> Json.compareAndSet(route.key(), RequestJson.object(body, Set.of("expect", "value")));
                case INCREMENT -> increment(route.key(), RequestJson.optionalObject(body, Set.of("by")));
                case EXPIRE -> expire(route.key(), RequestJson.object(body, Set.of(TTL)));
                case BATCH -> RequestJson.parse(body, KvRequests::batch);
                case FLUSH -> withoutBody(new KvCommand.Flush(), body);
                default -> puts ? put(route.key(), body, query) : withoutBody(new KvCommand.Delete(route.key()), body);
            };
        } catch (IllegalArgumentException e) {
            throw new HttpProblem(400, String.valueOf(e.getMessage()));
        }
    }

    /** Returns whether the command sets a time to live, and so needs a timestamp from the leader. */
    static boolean needsTime(KvCommand command) {
        if (command instanceof KvCommand.Batch batch) {
            return batch.commands().stream().anyMatch(KvRequests::needsTime);
        }
        boolean expires = command instanceof KvCommand.Expire expire && expire.ttlMillis() > 0;
        return expires || command instanceof KvCommand.PutExpiring;
    }

    private static KvCommand withoutBody(KvCommand command, byte[] body) {
        try {
            RequestJson.optionalObject(body, Set.of());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("this request takes no body", e);
        }
        return command;
    }

    private static KvCommand put(String key, byte[] body, Query query) {
        OptionalLong ttl = query.number(TTL);
        if (!query.wantsJson()) {
            return put(key, Bytes.owned(body), ttl);
        }
        if (ttl.isPresent()) {
            throw new IllegalArgumentException("with format=json, '" + TTL + "' belongs in the body");
        }
        JsonNode json = RequestJson.object(body, Set.of("value", "valueBase64", TTL));
        return put(key, value(json), RequestJson.number(json, TTL));
    }

    private static KvCommand put(String key, Bytes value, OptionalLong ttl) {
        return ttl.isEmpty()
                ? new KvCommand.Put(key, value)
                : new KvCommand.PutExpiring(key, checkedTtl(ttl.getAsLong()), value);
    }

    private static KvCommand increment(String key, JsonNode body) {
        return new KvCommand.Increment(key, RequestJson.number(body, "by").orElse(1));
    }

    private static KvCommand expire(String key, JsonNode body) {
        if (!body.has(TTL)) {
            throw new IllegalArgumentException("the body needs '" + TTL + "', a number, or null for never");
        }
        OptionalLong ttl = RequestJson.number(body, TTL);
        return new KvCommand.Expire(key, ttl.isEmpty() ? 0 : checkedTtl(ttl.getAsLong()));
    }

    private static long checkedTtl(long millis) {
        if (millis < 1 || millis > KvCodec.MAX_MILLIS) {
            throw new IllegalArgumentException(TTL + " must be 1 to " + KvCodec.MAX_MILLIS + ", not " + millis);
        }
        return millis;
    }

    /** Parses one command at a time: a tree of the whole body can take 30 times its size. */
    private static KvCommand batch(JsonParser parser) {
        List<KvCommand> commands = new ArrayList<>();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            RequestJson.requireKnown(name, Set.of("commands"));
            if (parser.nextToken() != JsonToken.START_ARRAY) {
                throw needsCommands();
            }
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                if (commands.size() == MAX_BATCH) {
                    throw needsCommands();
                }
                try {
                    commands.add(batchItem(RequestJson.object(parser, ALL_FIELDS)));
                } catch (IllegalArgumentException e) {
                    throw new IllegalArgumentException("command " + (commands.size() + 1) + ": " + e.getMessage(), e);
                }
            }
        }
        if (commands.isEmpty()) {
            throw needsCommands();
        }
        return new KvCommand.Batch(commands);
    }

    private static IllegalArgumentException needsCommands() {
        return new IllegalArgumentException("the body needs 'commands', an array of 1 to " + MAX_BATCH + " of them");
    }

    private static KvCommand batchItem(JsonNode json) {
        String key = HttpUrls.checkedKey(RequestJson.text(json, "key"));
        return switch (RequestJson.text(json, "op")) {
            case "put" -> put(key, value(fields(json, "value", "valueBase64", TTL)), RequestJson.number(json, TTL));
            case "get" -> new KvCommand.Get(keyOnly(json, key));
            case "delete" -> new KvCommand.Delete(keyOnly(json, key));
            case "cas" -> Json.compareAndSet(key, fields(json, "expect", "value"));
            case "increment" -> increment(key, fields(json, "by"));
            case "expire" -> expire(key, fields(json, TTL));
            default -> throw new IllegalArgumentException("'op' must be put, get, delete, cas, increment or expire");
        };
    }

    private static String keyOnly(JsonNode json, String key) {
        fields(json);
        return key;
    }

    private static JsonNode fields(JsonNode json, String... names) {
        Set<String> all = new HashSet<>(COMMON_FIELDS);
        all.addAll(List.of(names));
        json.propertyNames().forEach(name -> RequestJson.requireKnown(name, all));
        return json;
    }

    private static Bytes value(JsonNode json) {
        if (json.has("value") == json.has("valueBase64")) {
            throw new IllegalArgumentException("a put needs 'value' or 'valueBase64', and not both");
        }
        return json.has("value")
                ? Bytes.utf8(RequestJson.text(json, "value"))
                : Bytes.owned(Base64.getDecoder().decode(RequestJson.text(json, "valueBase64")));
    }
}
