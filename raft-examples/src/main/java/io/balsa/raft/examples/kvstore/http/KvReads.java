package io.balsa.raft.examples.kvstore.http;

import io.balsa.raft.examples.kvstore.protocol.HttpContract;
import io.balsa.raft.examples.kvstore.state.Glob;
import io.balsa.raft.examples.kvstore.state.KeyScan;
import io.balsa.raft.examples.kvstore.state.KvEntry;
import io.balsa.raft.examples.kvstore.state.KvState;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Response;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A read in two steps, which keeps the work on the apply thread short.
 *
 * @param query extracts the data from the store, on the apply thread
 * @param answer builds the response from that data, on the request's thread
 * @param jsonBytes estimates how many bytes of keys and values the response converts to JSON
 */
record KvReads<T>(Function<KvState, T> query, Function<T, Response> answer, ToLongFunction<T> jsonBytes) {

    /** The most keys that {@code /keys} returns. Clients use {@code /scan} for more. */
    static final int MAX_KEYS = 10_000;

    private static final int MAX_PAGE = 1000;
    private static final int DEFAULT_PAGE = 100;
    private static final long MAX_PAGE_BYTES = 1 << 20;
    private static final long MAX_KEYS_EXAMINED = 10_000;

    private static final Response ABSENT = Response.error(404, HttpContract.NO_SUCH_KEY);

    /** An entry, and the log time at which it was read. */
    private record Found(KvEntry entry, long now) {}

    /** Creates a read whose response is short or is not JSON. */
    KvReads(Function<KvState, T> query, Function<T, Response> answer) {
        this(query, answer, found -> 0);
    }

    /** Returns the read for this route and query string. */
    static KvReads<?> of(Route route, URI target) {
        Query query = Query.of(target);
        return switch (route.kind()) {
            case KEYS -> keys(match(query));
            case SCAN -> scan(match(query), query);
            case SIZE ->
                new KvReads<>(KvState::summary, summary -> KvAnswers.json(200, Map.of("size", summary.keys())));
            case STORE -> new KvReads<>(KvState::summary, summary -> KvAnswers.json(200, summary));
            case TTL -> ttl(route.key());
            default -> query.wantsJson() ? entry(route.key()) : value(route.key());
        };
    }

    private static KvReads<?> value(String key) {
        return new KvReads<>(
                state -> state.value(key),
                value -> value.map(bytes -> Response.stream(HttpContract.BINARY, bytes.length(), bytes::writeTo))
                        .orElse(ABSENT));
    }

    private static KvReads<?> entry(String key) {
        return new KvReads<>(
                state -> state.entry(key).map(entry -> new Found(entry, state.now())),
                found -> found.map(it -> KvAnswers.json(200, KvAnswers.entry(it.entry(), it.now())))
                        .orElse(ABSENT),
                found -> found.map(it -> it.entry().value().length()).orElse(0));
    }

    private static Glob match(Query query) {
        try {
            return Glob.of(query.text("match", "*"));
        } catch (IllegalArgumentException e) {
            throw new HttpProblem(400, String.valueOf(e.getMessage()));
        }
    }

    private static KvReads<?> keys(Glob match) {
        KeyScan scan = new KeyScan(match, "", new KeyScan.Limits(MAX_KEYS + 1, Long.MAX_VALUE, Long.MAX_VALUE));
        return new KvReads<>(scan::of, KvReads::keys, KvReads::keyBytes);
    }

    private static Response keys(KeyScan.Page page) {
        if (page.entries().size() > MAX_KEYS) {
            return Response.error(400, "more than " + MAX_KEYS + " keys match: page through them with /scan");
        }
        List<String> keys = page.entries().stream().map(Map.Entry::getKey).toList();
        return KvAnswers.json(200, Map.of("keys", keys));
    }

    private static long keyBytes(KeyScan.Page page) {
        return page.entries().stream()
                .mapToLong(entry -> KvAnswers.ITEM_BYTES + entry.getKey().length())
                .sum();
    }

    private static long pageBytes(KeyScan.Page page) {
        return keyBytes(page)
                + page.entries().stream()
                        .mapToLong(entry -> entry.getValue().value().length())
                        .sum();
    }

    private static KvReads<?> scan(Glob match, Query query) {
        long limit = query.number("limit").orElse(DEFAULT_PAGE);
        if (limit < 1 || limit > MAX_PAGE) {
            throw new HttpProblem(400, "limit must be 1 to " + MAX_PAGE);
        }
        KeyScan scan = new KeyScan(
                match, query.text("after", ""), new KeyScan.Limits((int) limit, MAX_PAGE_BYTES, MAX_KEYS_EXAMINED));
        return new KvReads<>(scan::of, page -> KvAnswers.json(200, KvAnswers.page(page)), KvReads::pageBytes);
    }

    private static KvReads<?> ttl(String key) {
        Function<KvState, Optional<OptionalLong>> query =
                state -> state.entry(key).map(entry -> entry.ttlMillis(state.now()));
        return new KvReads<>(query, ttl -> ttl.map(KvReads::ttl).orElse(ABSENT));
    }

    private static Response ttl(OptionalLong millis) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("ttlMillis", millis.isPresent() ? millis.getAsLong() : null);
        return KvAnswers.json(200, json);
    }
}
