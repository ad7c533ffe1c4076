package io.balsa.raft.examples.kvstore.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.RaftRole;
import io.balsa.raft.examples.kvstore.server.ExpiryTicker;
import io.balsa.raft.examples.kvstore.state.Bytes;
import io.balsa.raft.examples.kvstore.state.KvCodec;
import io.balsa.raft.examples.kvstore.state.KvCommand;
import io.balsa.raft.examples.kvstore.state.KvEntry;
import io.balsa.raft.remote.admin.json.StrictJson;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

@DisplayName("KvCommandsApiTest: The commands over HTTP")
class KvCommandsApiTest extends FakeServerFixture {

    private static final long LATER = 1L << 50;

    @Test
    @DisplayName("increment by 1 or by a given amount, and reply 409 if the value is not a number")
    void increments() throws Exception {
        assertThat(ok("POST", "/kv/n/increment", "").path("value").asLong()).isEqualTo(1);
        assertThat(ok("POST", "/kv/n/increment", "{\"by\": -5}").path("value").asLong())
                .isEqualTo(-4);
        send("PUT", "/kv/n", "12abc");

        HttpResponse<String> refused = send("POST", "/kv/n/increment", "");

        assertThat(refused.statusCode()).isEqualTo(409);
        assertThat(refused.body()).contains("not a whole number");
    }

    @Test
    @DisplayName("set, report and clear a key's time to live")
    void setAndClearExpiry() throws Exception {
        send("PUT", "/kv/a?ttlMillis=600000", "1");
        send("PUT", "/kv/b", "1");

        assertThat(ok("GET", "/kv/a/ttl", "").path("ttlMillis").asLong()).isBetween(1L, 600_000L);
        assertThat(ok("GET", "/kv/b/ttl", "").path("ttlMillis").isNull()).isTrue();
        assertThat(ok("POST", "/kv/b/expire", "{\"ttlMillis\": 600000}")
                        .path("existed")
                        .asBoolean())
                .isTrue();
        assertThat(ok("POST", "/kv/a/expire", "{\"ttlMillis\": null}")
                        .path("existed")
                        .asBoolean())
                .isTrue();
        apply(new KvCommand.Stamped(LATER, new KvCommand.Tick()));

        assertThat(send("GET", "/kv/a", "").statusCode()).isEqualTo(200);
        assertThat(send("GET", "/kv/b", "").statusCode()).isEqualTo(404);
        assertThat(send("GET", "/kv/b/ttl", "").statusCode()).isEqualTo(404);
        assertThat(ok("POST", "/kv/b/expire", "{\"ttlMillis\": 5}")
                        .path("existed")
                        .asBoolean())
                .isFalse();
    }

    @Test
    @DisplayName("accept and return a value inside a JSON object with format=json")
    void wrapValuesInJson() throws Exception {
        ok("PUT", "/kv/a?format=json", "{\"value\": \"ä\", \"ttlMillis\": 600000}");
        ok("PUT", "/kv/b?format=json", "{\"valueBase64\": \"/w==\"}");

        JsonNode a = ok("GET", "/kv/a?format=json", "");
        JsonNode b = ok("GET", "/kv/b?format=json", "");
        ok("PUT", "/kv/c?format=json", b.toString());

        assertThat(machine.value("a")).contains(Bytes.utf8("ä"));
        assertThat(a.path("value").asString()).isEqualTo("ä");
        assertThat(a.path("ttlMillis").asLong()).isBetween(1L, 600_000L);
        assertThat(b).hasToString("{\"valueBase64\":\"/w==\",\"ttlMillis\":null}");
        assertThat(machine.value("c")).contains(Bytes.copyOf(new byte[] {-1}));
        assertThat(send("GET", "/kv/d?format=json", "").statusCode()).isEqualTo(404);
    }

    @Test
    @DisplayName("store a JSON document unchanged, even with a JSON content type")
    void storeJsonDocumentsUnchanged() throws Exception {
        String document = "{ \"value\": \"x\" }";
        HttpRequest put = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/kv/a"))
                .header("Content-Type", "application/json")
                .PUT(BodyPublishers.ofString(document))
                .build();

        assertThat(CLIENT.send(put, BodyHandlers.ofString()).statusCode()).isEqualTo(200);

        assertThat(send("GET", "/kv/a", "").body()).isEqualTo(document);
    }

    @Test
    @DisplayName("expire keys on the leader while no client writes")
    void expireKeysWithoutWrites() throws Exception {
        node.become(RaftRole.LEADER, 4);
        send("PUT", "/kv/a?ttlMillis=1", "1");

        try (ExpiryTicker ticker = ExpiryTicker.start(node, machine)) {
            await().until(() -> send("HEAD", "/kv/a", "").statusCode() == 404);
            assertThat(ticker).isNotNull();
        }

        assertThat(machine.nextDue()).isEqualTo(KvEntry.NEVER);
    }

    @Test
    @DisplayName("redirect a write with a time to live to the leader, even on a follower that forwards")
    void onlyTheLeaderSetsExpiry() throws Exception {
        apply(new KvCommand.Announce(2, "http://127.0.0.1:1"));
        node.become(RaftRole.FOLLOWER, 4);

        assertThat(send("PUT", "/kv/a?ttlMillis=5", "1").headers().firstValue("Location"))
                .contains("http://127.0.0.1:1/kv/a?ttlMillis=5");
        assertThat(send("PUT", "/kv/a", "1").statusCode()).isEqualTo(200);

        assertThat(machine.now()).isZero();
    }

    @Test
    @DisplayName("report whether a key exists, without its value")
    void reportExistence() throws Exception {
        send("PUT", "/kv/a", "1");

        assertThat(send("HEAD", "/kv/a", "").statusCode()).isEqualTo(200);
        assertThat(send("HEAD", "/kv/b", "").statusCode()).isEqualTo(404);
        assertThat(node.lastPolicy()).contains(ReadPolicy.LINEARIZABLE);
    }

    @Test
    @DisplayName("list the matching keys in order, and refuse if too many match")
    void listKeys() throws Exception {
        for (String key : List.of("user:2", "user:1", "users", "other")) {
            send("PUT", "/kv/" + key, "1");
        }

        assertThat(ok("GET", "/keys?match=user:*", "")).hasToString("{\"keys\":[\"user:1\",\"user:2\"]}");
        assertThat(ok("GET", "/keys", "").path("keys")).hasSize(4);
        assertThat(ok("GET", "/keys?match=%5Bou%5D*%5B!s%5D", ""))
                .hasToString("{\"keys\":[\"other\",\"user:1\",\"user:2\"]}");

        for (int i = 0; i < KvReads.MAX_KEYS; i++) {
            apply(new KvCommand.Put("k" + i, Bytes.utf8("")));
        }
        assertThat(send("GET", "/keys", "").body()).contains("page through them with /scan");
        assertThat(ok("GET", "/keys?match=k*", "").path("keys")).hasSize(KvReads.MAX_KEYS);
    }

    @Test
    @DisplayName("scan page by page, with each key's value and remaining time to live")
    void scans() throws Exception {
        for (int i = 0; i < 25; i++) {
            send("PUT", String.format("/kv/k%02d", i), "v" + i);
        }
        send("PUT", "/kv/x", "1");

        List<String> found = new ArrayList<>();
        String after = "";
        for (int page = 0; page < 3; page++) {
            JsonNode answer = ok("GET", "/scan?match=k*&limit=10&after=" + after, "");
            answer.path("entries")
                    .forEach(entry -> found.add(entry.path("value").asString()));
            after = answer.path("next").asString("");
            assertThat(after.isEmpty()).isEqualTo(page == 2);
        }

        assertThat(found).hasSize(25).startsWith("v0", "v1").endsWith("v24");
        assertThat(ok("GET", "/scan?match=x", ""))
                .hasToString("{\"entries\":[{\"key\":\"x\",\"value\":\"1\",\"ttlMillis\":null}],\"next\":null}");
    }

    @Test
    @DisplayName("end a page when it grows too large or has examined too many keys")
    @Tag("long")
    void boundsPages() throws Exception {
        byte[] big = new byte[KvCodec.MAX_VALUE_BYTES];
        for (String key : List.of("a", "b")) {
            apply(new KvCommand.Put(key, Bytes.copyOf(big)));
        }
        for (int i = 0; i < 10_001; i++) {
            apply(new KvCommand.Put("k" + i, Bytes.utf8("")));
        }

        JsonNode first = ok("GET", "/scan", "");
        JsonNode rare = ok("GET", "/scan?match=*z", "");

        assertThat(first.path("entries")).hasSize(1);
        assertThat(first.path("next").asString()).isEqualTo("a");
        assertThat(rare.path("entries")).isEmpty();
        assertThat(rare.path("next").isString()).isTrue();
    }

    @Test
    @DisplayName("apply a batch atomically, and return each command's result")
    void batches() throws Exception {
        JsonNode done = ok("POST", "/batch", """
                {"commands": [
                  {"op": "put", "key": "a", "value": "1", "ttlMillis": 600000},
                  {"op": "put", "key": "b", "valueBase64": "/w=="},
                  {"op": "increment", "key": "a", "by": 2},
                  {"op": "get", "key": "b"},
                  {"op": "cas", "key": "c", "expect": null, "value": "x"},
                  {"op": "expire", "key": "c", "ttlMillis": null},
                  {"op": "delete", "key": "d"}
                ]}""");

        assertThat(done.path("results"))
                .hasToString("[{\"status\":\"done\"},{\"status\":\"done\"},{\"status\":\"done\",\"value\":\"3\"},"
                        + "{\"status\":\"done\",\"valueBase64\":\"/w==\"},{\"status\":\"done\"},{\"status\":\"done\"},"
                        + "{\"status\":\"absent\"}]");
        HttpResponse<String> refused = send(
                "POST",
                "/batch",
                "{\"commands\":[{\"op\":\"delete\",\"key\":\"a\"},{\"op\":\"increment\",\"key\":\"c\"}]}");
        assertThat(refused.statusCode()).isEqualTo(409);
        assertThat(refused.body()).contains("nothing was changed, because of command 2");
        assertThat(machine.value("a")).contains(Bytes.utf8("3"));
    }

    @Test
    @DisplayName("report the store's size, and remove all keys")
    void reportSizeAndFlush() throws Exception {
        send("PUT", "/kv/a?ttlMillis=600000", "123");
        send("PUT", "/kv/b", "4");

        assertThat(ok("GET", "/size", "")).hasToString("{\"size\":2}");
        JsonNode store = ok("GET", "/store", "");
        assertThat(store.path("keys").asLong()).isEqualTo(2);
        assertThat(store.path("expiring").asLong()).isEqualTo(1);
        assertThat(store.path("valueBytes").asLong()).isEqualTo(4);
        assertThat(store.path("timeMillis").asLong()).isPositive();

        ok("POST", "/flush", "");

        assertThat(ok("GET", "/size", "")).hasToString("{\"size\":0}");
    }

    @ParameterizedTest(name = "{0} {1} {2}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "PUT  | /kv/a?ttlMillis=0    | x                          | ttlMillis must be 1 to",
                "PUT  | /kv/a?ttlMillis=1s   | x                          | ttlMillis must be a number",
                "PUT  | /kv/a?format=xml     | x                          | format must be json",
                "GET  | /kv/a?format         | ``                         | format must be json",
                "PUT  | /kv/a?format=json    | x                          | the body is not JSON",
                "PUT  | /kv/a?format=json    | {}                         | needs 'value' or",
                "PUT  | /kv/a?format=json    | {\"value\": 1}             | 'value', a string",
                "PUT  | /kv/a?format=json    | {\"valueBase64\": \"?\"}   | base64",
                "PUT  | /kv/a?format=json    | {\"value\": \"1\", \"ttl\": 5} | unknown field 'ttl'",
                "PUT  | /kv/a?format=json&ttlMillis=5 | {\"value\": \"1\"} | belongs in the body",
                "POST | /kv/a/increment      | {\"by\": \"1\"}            | 'by' must be an integer",
                "POST | /kv/a/increment      | {\"by\": 9223372036854775808} | 'by' must be an integer",
                "POST | /kv/a/increment      | {\"of\": 1}                | unknown field 'of'",
                "POST | /kv/a/expire         | {}                         | the body needs 'ttlMillis'",
                "POST | /kv/a/expire         | {\"ttlMillis\": -1}        | ttlMillis must be 1 to",
                "GET  | /keys?match=%5Ba     | ``                         | needs a ']'",
                "GET  | /keys?match=%FF      | ``                         | match:",
                "GET  | /scan?limit=0        | ``                         | limit must be 1 to 1000",
                "POST | /batch               | {}                         | the body needs 'commands'",
                "POST | /batch               | {\"commands\": []}         | 1 to 10000",
                "POST | /batch               | {\"commands\": [1]}        | command 1: expected a JSON object",
                "POST | /batch               | {\"commands\": [{\"op\": \"flush\", \"key\": \"a\"}]} | 'op' must be put,",
                "POST | /batch               | {\"commands\": [{\"op\": \"get\", \"key\": \"\"}]}    | 1 to 1024 bytes",
                "POST | /batch               | {\"commands\": [{\"op\": \"put\", \"key\": \"a\"}]}   | needs 'value' or",
                "POST | /batch | {\"commands\": [{\"op\": \"get\", \"key\": \"a\", \"by\": 1}]} | unknown field 'by'",
            })
    @DisplayName("refuse a bad request with a message, and change nothing")
    void refusesBadRequests(String method, String path, String body, String sentence) throws Exception {
        HttpResponse<String> response = send(method, path, body);

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(StrictJson.readObject(response.body().getBytes(StandardCharsets.UTF_8))
                        .path("error")
                        .asString())
                .contains(sentence);
        assertThat(node.lastIndex()).isZero();
    }

    private void apply(KvCommand command) {
        assertThat(node.propose(KvCodec.encode(command))).isCompleted();
    }

    private JsonNode ok(String method, String path, String body) throws Exception {
        HttpResponse<String> response = send(method, path, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return StrictJson.readObject(response.body().getBytes(StandardCharsets.UTF_8));
    }

    private HttpResponse<String> send(String method, String path, String body) throws Exception {
        return exchange(method, path, body.getBytes(StandardCharsets.UTF_8), BodyHandlers.ofString());
    }
}
