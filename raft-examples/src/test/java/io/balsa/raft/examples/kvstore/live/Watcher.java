package io.balsa.raft.examples.kvstore.live;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Scanner;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads a live page's event stream as a browser would, one event at a time. */
public final class Watcher implements AutoCloseable {

    private static final String DATA = "data: ";

    private final JsonMapper mapper = new JsonMapper();
    private final HttpResponse<InputStream> response;
    private final Scanner lines;

    /** Connects to the stream. */
    public Watcher(URI stream) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(stream).build();
        response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofInputStream());
        lines = new Scanner(response.body(), StandardCharsets.UTF_8);
    }

    int status() {
        return response.statusCode();
    }

    /** Skips events until one matches, and returns that event. Throws if the stream ends first. */
    public JsonNode next(Predicate<JsonNode> wanted) {
        while (true) {
            String line = lines.nextLine();
            if (line.startsWith(DATA)) {
                JsonNode json = mapper.readTree(line.substring(DATA.length()));
                if (wanted.test(json)) {
                    return json;
                }
            }
        }
    }

    JsonNode next() {
        return next(json -> true);
    }

    boolean hasEnded() {
        while (lines.hasNextLine()) {
            lines.nextLine();
        }
        return true;
    }

    @Override
    public void close() {
        lines.close();
    }
}
