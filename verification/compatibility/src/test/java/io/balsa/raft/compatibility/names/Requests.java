package io.balsa.raft.compatibility.names;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.examples.kvstore.KvStoreMain;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionTimeoutException;
import picocli.CommandLine;

/**
 * Runs a script against a {@link Deployment}. Each line is an HTTP request or a command, and becomes the subject of its
 * status or exit code and its JSON fields. A line that ends in {@code => NAME...} is repeated until it yields those names.
 * A report is also repeated while it lacks a released name, because some fields appear only once a server has something to say.
 */
final class Requests {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<String> HEADERS = List.of("Location", "Allow", "Balsa-Cluster", "Balsa-Refused");
    private static final Pattern REPORT = Pattern.compile("GET .*|balsa (status|members|doctor|group list) .*");

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final NameList routes = new NameList();
    private final NameList output = new NameList();
    private final Deployment deployment;
    private final NameList released;
    private boolean nameMissing;

    Requests(Deployment deployment, NameList released) {
        this.deployment = deployment;
        this.released = released;
    }

    NameList routes() {
        return routes;
    }

    NameList output() {
        output.add("kvstore server --json", JsonFields.of(deployment.kvStoreOutput()));
        return output;
    }

    void run(String script) throws IOException, InterruptedException {
        List<String> lines;
        try (InputStream in = Requests.class.getResourceAsStream("/requests/" + script)) {
            lines = new String(in.readAllBytes(), UTF_8).lines().toList();
        }
        for (String line : lines) {
            if (!line.isBlank() && !line.startsWith("#")) {
                String[] parts = line.split(" => ", 2);
                Set<String> names = parts.length == 1 ? send(line) : repeat(parts[0], List.of(parts[1].split(" ", -1)));
                if (REPORT.matcher(line).matches()) {
                    awaitReleased(parts[0], names);
                }
                (isCommand(line) ? output : routes).add(parts[0], names);
            }
        }
    }

    /**
     * Repeats the request until the responses have had all released names. After one timeout the comparison fails
     * anyway, so later requests are not repeated.
     */
    private void awaitReleased(String report, Set<String> names) {
        Set<String> expected = released.of(report);
        if (!nameMissing && !names.containsAll(expected)) {
            try {
                poll(() -> {
                    names.addAll(send(report));
                    return names.containsAll(expected);
                });
            } catch (ConditionTimeoutException e) {
                nameMissing = true;
            }
        }
    }

    private Set<String> repeat(String request, List<String> awaited) {
        AtomicReference<Set<String>> last = new AtomicReference<>(Set.of());
        try {
            poll(() -> {
                last.set(send(request));
                return last.get().containsAll(awaited);
            });
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(request + " does not yield " + awaited + " but " + last, e);
        }
        return last.get();
    }

    private static void poll(Callable<Boolean> condition) {
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(condition);
    }

    private static boolean isCommand(String line) {
        return line.startsWith("balsa ") || line.startsWith("kvstore ");
    }

    private Set<String> send(String line) throws IOException, InterruptedException {
        return isCommand(line) ? execute(line) : exchange(line);
    }

    private Set<String> execute(String line) {
        String[] parts = line.split(" ", 2);
        CommandLine program = parts[0].equals("balsa") ? BalsaMain.commandLine() : KvStoreMain.commandLine();
        StringWriter out = new StringWriter();
        int exitCode = program.setOut(new PrintWriter(out, true)).execute(deployment.words(parts[1] + " --json"));
        Set<String> names = new TreeSet<>(JsonFields.of(out.toString()));
        names.add("exit=" + exitCode);
        return names;
    }

    private Set<String> exchange(String line) throws IOException, InterruptedException {
        String[] parts = deployment.expand(line).split(" ", 3);
        HttpRequest request = HttpRequest.newBuilder(URI.create(parts[1]))
                .method(parts[0], HttpRequest.BodyPublishers.ofString(parts.length == 3 ? parts[2] : ""))
                .timeout(PATIENCE)
                .build();
        HttpResponse<InputStream> response = http.send(request, HttpResponse.BodyHandlers.ofInputStream());
        Set<String> names = new TreeSet<>(Set.of("status=" + response.statusCode()));
        HEADERS.stream()
                .filter(header -> response.headers().firstValue(header).isPresent())
                .forEach(header -> names.add(header + ":"));
        String type = response.headers().firstValue("Content-Type").orElse("none");
        names.add("type=" + type.split(";", 2)[0]);
        try (InputStream body = response.body()) {
            if (type.startsWith("application/json")) {
                names.addAll(JsonFields.of(new String(body.readAllBytes(), UTF_8)));
            }
        }
        return names;
    }
}
