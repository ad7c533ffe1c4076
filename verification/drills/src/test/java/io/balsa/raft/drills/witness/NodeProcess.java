package io.balsa.raft.drills.witness;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The test's end of a {@link JournalNode}'s pipes. Only the test's thread sends requests. */
final class NodeProcess {

    /** @param outcome {@link JournalNode#OK}, a refusal's reason, or an exception's simple name */
    record Reply(String outcome, String json) {

        boolean isOk() {
            return outcome.equals(JournalNode.OK);
        }

        <T> T value(Class<T> type) {
            assertThat(outcome).as(json).isEqualTo(JournalNode.OK);
            return JournalNode.JSON.readValue(json, type);
        }
    }

    private final Map<String, CompletableFuture<Reply>> pending = new ConcurrentHashMap<>();
    private final JournalNode.Settings settings;
    private final ChildProcess process;
    private int requests;

    NodeProcess(JournalNode.Settings settings, String classPath, int heapMebibytes, Path logs) throws IOException {
        this.settings = settings;
        process = Launcher.java("-ea:io.balsa...", "-Xmx" + heapMebibytes + "m", "-XX:+ExitOnOutOfMemoryError")
                .with("-Dlogback.configurationFile=logback.xml", "-Dkvstore.log.level=INFO")
                .with("-cp", classPath, JournalNode.class.getName())
                .with(JournalNode.JSON.writeValueAsString(settings))
                .start(logs, "node-" + settings.id(), (child, line) -> {
                    String[] words = line.split(" ", 3);
                    Objects.requireNonNull(pending.remove(words[0])).complete(new Reply(words[1], words[2]));
                });
    }

    boolean isWitness() {
        return settings.role() == JournalNode.Role.WITNESS;
    }

    ChildProcess process() {
        return process;
    }

    Report report() {
        return ask("report").value(Report.class);
    }

    long number(String request) {
        return ask(request).value(Long.class);
    }

    /** Fails at once if the process has ended. */
    Reply ask(String request) {
        CompletableFuture<Reply> reply = send(request);
        CompletableFuture.anyOf(reply, process.lastLineRead())
                .completeOnTimeout("late", WitnessedGroup.PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
        assertThat(reply)
                .withFailMessage(() -> "node " + settings.id() + " did not reply to " + request + ":\n" + process.log())
                .isDone();
        return reply.join();
    }

    CompletableFuture<Reply> send(String request) {
        String id = Integer.toString(++requests);
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        pending.put(id, reply);
        try {
            process.send(id + " " + request);
        } catch (IOException e) {
            throw new UncheckedIOException("node " + settings.id() + " has ended:\n" + process.log(), e);
        }
        return reply;
    }
}
