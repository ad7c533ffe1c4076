package io.balsa.raft.examples.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.examples.Examples;
import io.balsa.raft.examples.kvstore.Certificates;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.InProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.remote.ClientTls;
import io.balsa.raft.remote.RaftClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Three queue servers with TLS on the shipped settings, and their operator's {@code balsa.jar}. */
final class QueueProcesses implements AutoCloseable {

    private static final String TOKEN = "0123456789abcdef0123456789abcdef";

    private final Path folder;
    private final Path authority;
    private final int receiverPort;
    private final List<String> ports = Examples.freePorts(6);
    private final Map<Integer, ChildProcess> running = new TreeMap<>();
    private final List<ChildProcess> started = new ArrayList<>();

    QueueProcesses(Path folder, int receiverPort) throws IOException, GeneralSecurityException {
        this.folder = folder;
        this.receiverPort = receiverPort;
        Certificates certificates = new Certificates(folder);
        for (int id = 1; id <= 3; id++) {
            certificates.make("queue", id);
        }
        authority = Files.copy(certificates.authorities(), folder.resolve("authority.pem"));
        Files.writeString(folder.resolve("access.txt"), "token read,write,admin drill " + TOKEN);
    }

    void start(int id, int release) throws IOException {
        launch(id, settings(id), LoadedServer.class, Integer.toString(release));
    }

    /** Starts the shipped program on a new directory, with server 1 as the only initial member. */
    void startRestored(int id) throws IOException {
        launch(
                id,
                settings(id).replace("data/", "restored/").replaceAll("balsa.node.members.[23].*", ""),
                QueueServer.class);
    }

    private String settings(int id) throws IOException {
        String shipped = Files.readString(Path.of("src/main/config/queue.properties"))
                .replace("00{id}", "00" + id)
                .replace(":9000", ":" + receiverPort);
        return Pattern.compile(":([78])00(\\d)\\b")
                .matcher(shipped)
                .replaceAll(port -> ":"
                        + ports.get(
                                Integer.parseInt(port.group(2)) + (port.group(1).equals("7") ? -1 : 2)));
    }

    private void launch(int id, String settings, Class<?> main, String... more) throws IOException {
        Path file = Files.writeString(folder.resolve(id + ".properties"), settings);
        ChildProcess server = Launcher.java("-Dlogback.configurationFile=logback.xml")
                .mainClass(main, file.toString(), Integer.toString(id))
                .with(more)
                .workingDirectory(folder)
                .start(folder);
        running.put(id, server);
        started.add(server);
        server.awaitLines(1, "Serving");
    }

    void load(int id) throws IOException {
        server(id).send("local-" + started.indexOf(server(id)) + "-");
        server(id).awaitLines(1, "Submitted");
    }

    void unload(int id) throws IOException {
        server(id).send("");
        server(id).awaitLines(1, "Unloaded");
    }

    void terminate(int id) {
        server(id).terminate();
        assertThat(server(id).exitCode()).isEqualTo(143);
    }

    private ChildProcess server(int id) {
        return Objects.requireNonNull(running.get(id));
    }

    /** The rest of each line that any server has printed with this prefix. */
    List<String> printed(String prefix) {
        return started.stream()
                .flatMap(server -> server.output().lines())
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }

    String events(int id) throws IOException {
        return Files.readString(folder.resolve("events-" + id + ".jsonl"));
    }

    String peerUrl(int id) {
        return "https://127.0.0.1:" + ports.get(id - 1);
    }

    private String clientUrl(int id) {
        return "https://127.0.0.1:" + ports.get(id + 2);
    }

    private String urls() {
        return String.join(",", clientUrl(1), clientUrl(2), clientUrl(3));
    }

    RaftClient connect() throws IOException {
        return QueueClient.connect(urls(), authority, TOKEN);
    }

    /** A client that first asks this server. */
    RaftClient connect(int id) throws IOException {
        return QueueClient.connect(clientUrl(id), authority, TOKEN);
    }

    String metrics(int id) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(clientUrl(id) + "/metrics"))
                .header("Authorization", "Bearer " + TOKEN);
        return HttpClient.newBuilder()
                .sslContext(ClientTls.trusting(authority))
                .build()
                .send(request.build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    ChildProcess.Result client(String command) throws IOException {
        return run(Launcher.java().mainClass(QueueClient.class, urls(), authority.toString()), command);
    }

    ChildProcess.Result balsa(String command) throws IOException {
        return offline(command + " --tls-authorities authority.pem --cluster " + urls());
    }

    /** Runs a frequent command of the tool in this JVM, which is much faster. */
    ChildProcess.Result operate(String command) throws IOException {
        Path token = Files.writeString(folder.resolve("token"), TOKEN);
        List<Object> arguments = new ArrayList<>(List.of(command.split(" ", -1)));
        arguments.addAll(List.of("--token-file", token, "--tls-authorities", authority, "--cluster", urls()));
        return InProcess.run(BalsaMain.commandLine(), arguments);
    }

    ChildProcess.Result offline(String command) throws IOException {
        return run(
                Launcher.java(
                        "-jar",
                        Path.of("../raft-cli/target/balsa.jar").toAbsolutePath().toString()),
                command);
    }

    private ChildProcess.Result run(Launcher program, String command) throws IOException {
        return program.with(command.split(" ", -1))
                .environment(Map.of("BALSA_TOKEN", TOKEN))
                .workingDirectory(folder)
                .run(folder);
    }

    /** Kills every server. */
    @Override
    public void close() {
        running.values().forEach(ChildProcess::kill);
    }
}
