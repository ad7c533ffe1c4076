package io.balsa.raft.cli.coordination;

import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.KeyValue;
import io.balsa.raft.coordination.inspect.Inspector;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa key watch}: prints the differences between the successive lists of a watch, whose listener runs one call at a time. */
@Command(
        name = "watch",
        description = {
            "Prints keys and then their changes, until it is stopped. It may skip intermediate values.",
            "Exits with 1 once the cluster has been unreachable for --timeout."
        })
final class WatchCommand extends CoordinationCommand {

    record Written(String event, String key, String value, long revision) {}

    record Deleted(String event, String key) {}

    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Only the keys that start with this.")
    private String prefix = "";

    @Option(names = "--count", paramLabel = "N", description = "Exit after this many lines.")
    private long count = Long.MAX_VALUE;

    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private Map<String, KeyValue> known = Map.of();
    private long printed;

    @Override
    void run(Coordinator coordinator, Inspector inspector) {
        if (count < 1) {
            throw usageError("--count must be positive");
        }
        CompletableFuture.anyOf(done, coordinator.watch(prefix, this::onList)).join();
    }

    @Override
    boolean isEndless() {
        return true;
    }

    private void onList(List<KeyValue> entries) {
        try {
            printChanges(entries);
        } catch (RuntimeException e) {
            done.completeExceptionally(e);
        }
    }

    private void printChanges(List<KeyValue> entries) {
        Map<String, KeyValue> current = new TreeMap<>();
        entries.forEach(entry -> current.put(entry.key(), entry));
        for (String key : known.keySet()) {
            if (!current.containsKey(key)) {
                printEvent(new Deleted("delete", key), "delete", key);
            }
        }
        for (KeyValue entry : entries) {
            if (!entry.equals(known.get(entry.key()))) {
                Written event = new Written("put", entry.key(), entry.value(), entry.revision());
                printEvent(event, event.event(), event.key(), event.revision(), event.value());
            }
        }
        known = current;
    }

    private void printEvent(Object event, Object... columns) {
        if (!done.isDone()) {
            print(event, columns);
            if (++printed == count) {
                done.complete(null);
            }
        }
    }
}
