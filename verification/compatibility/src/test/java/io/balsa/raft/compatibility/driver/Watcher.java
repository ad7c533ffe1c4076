package io.balsa.raft.compatibility.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.remote.RemoteGroup;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A client that watches one of the {@link Counters}. */
public final class Watcher {

    private final RemoteGroup group;
    private final byte[] counter;
    private CompletableFuture<byte[]> change = new CompletableFuture<>();

    private Watcher(String counter, String seed) {
        this.counter = counter.getBytes(UTF_8);
        group = Client.connect(seed).group(0);
    }

    /** Takes the counter's name and an endpoint. */
    public static void main(String[] args) {
        Steps.serve(new Watcher(args[0], args[1])::run);
    }

    private void run(String command, List<String> arguments) {
        switch (command) {
            case "watch" ->
                change = group.awaitChange(counter, arguments.get(0).getBytes(UTF_8), Duration.parse(arguments.get(1)));
            case "expect" -> assertThat(change.join()).asString(UTF_8).isEqualTo(arguments.get(0));
            default -> throw new IllegalArgumentException(command);
        }
    }
}
