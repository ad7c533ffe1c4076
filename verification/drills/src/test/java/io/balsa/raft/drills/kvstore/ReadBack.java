package io.balsa.raft.drills.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.ReadPolicy;
import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.protocol.HttpUrls;
import io.balsa.raft.remote.admin.HttpAnswer;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Reads acknowledged values back from one server, page by page. One request for each key would take minutes. */
final class ReadBack {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private ReadBack() {}

    /** Returns the keys for which this server lacks the acknowledged value. */
    static List<String> missing(URI server, Map<String, String> acknowledged, ReadPolicy policy) {
        Map<String, String> found = all(server, policy);
        return acknowledged.entrySet().stream()
                .filter(entry -> !entry.getValue().equals(found.get(entry.getKey())))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private static Map<String, String> all(URI server, ReadPolicy policy) {
        KvClient client = new KvClient(List.of(server), PATIENCE, KvClient.UnknownOutcome.FAIL);
        String scan = "/scan?limit=1000&consistency=" + policy.name().toLowerCase(Locale.ROOT);
        Map<String, String> found = new HashMap<>();
        String next = "";
        do {
            String after = next.isEmpty() ? "" : "&after=" + HttpUrls.encodeKey(next);
            HttpAnswer answer = client.ask("GET", scan + after, new byte[0]);
            assertThat(answer.status()).isEqualTo(200);
            JsonNode page = answer.json();
            page.path("entries")
                    .forEach(entry -> found.put(
                            entry.path("key").asString(), entry.path("value").asString("(not text)")));
            next = page.path("next").asString("");
        } while (!next.isEmpty());
        return found;
    }
}
