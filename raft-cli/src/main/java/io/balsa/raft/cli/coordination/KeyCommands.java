package io.balsa.raft.cli.coordination;

import io.balsa.raft.cli.common.CommandFailure;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.KeyValue;
import io.balsa.raft.coordination.inspect.Inspector;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa key}: reads and writes the keys of a coordination group. */
@Command(
        name = "key",
        description = {
            "Reads, writes and watches the keys of a coordination group.",
            "Columns are separated by tabs; for exact values use --json. Put -- before a key or"
                    + " value that starts with -, and double a leading @, which otherwise names a file of"
                    + " arguments."
        },
        subcommands = {
            KeyCommands.Get.class,
            KeyCommands.Put.class,
            KeyCommands.Delete.class,
            KeyCommands.ListKeys.class,
            WatchCommand.class
        })
public final class KeyCommands {

    private KeyCommands() {}

    private static CommandFailure absent(String key) {
        return new CommandFailure("there is no key '" + key + "'");
    }

    private static CommandFailure mismatch(String key, long revision) {
        return new CommandFailure(
                "the key '" + key + (revision == 0 ? "' exists" : "' does not have revision " + revision));
    }

    @Command(name = "get", description = "Prints a key's value. Exits with 1 if there is no such key.")
    static final class Get extends CoordinationCommand {

        @Parameters(paramLabel = "KEY", description = "The key.")
        private String key = "";

        @Override
        void run(Coordinator coordinator, Inspector inspector) throws CommandFailure {
            KeyValue entry = coordinator.get(key).join().orElseThrow(() -> absent(key));
            print(entry, entry.value());
        }
    }

    @Command(name = "put", description = "Writes a key, which then has no lease and stays until it is deleted.")
    static final class Put extends CoordinationCommand {

        record Written(String key, long revision) {}

        @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
        private String key = "";

        @Parameters(index = "1", paramLabel = "VALUE", description = "The value.")
        private String value = "";

        @Option(
                names = "--if-revision",
                paramLabel = "N",
                description = "Write only if the key has this revision; 0 if it must not exist.")
        private @Nullable Long expected;

        @Override
        void run(Coordinator coordinator, Inspector inspector) throws CommandFailure {
            long revision = expected == null ? coordinator.put(key, value).join() : putIf(coordinator, expected);
            print(new Written(key, revision), "wrote '" + key + "' at revision " + revision);
        }

        private long putIf(Coordinator coordinator, long revision) throws CommandFailure {
            return coordinator.compareAndSet(key, revision, value).join().orElseThrow(() -> mismatch(key, revision));
        }
    }

    @Command(name = "delete", description = "Deletes a key. Exits with 1 if there is no such key.")
    static final class Delete extends CoordinationCommand {

        record Deleted(String key, boolean deleted) {}

        @Parameters(paramLabel = "KEY", description = "The key.")
        private String key = "";

        @Option(names = "--if-revision", paramLabel = "N", description = "Delete only if the key has this revision.")
        private @Nullable Long expected;

        @Override
        void run(Coordinator coordinator, Inspector inspector) throws CommandFailure {
            if (expected == null) {
                if (!coordinator.delete(key).join()) {
                    throw absent(key);
                }
            } else if (expected < 1) {
                throw usageError("--if-revision must be positive");
            } else if (!coordinator.compareAndDelete(key, expected).join()) {
                throw mismatch(key, expected);
            }
            print(new Deleted(key, true), "deleted '" + key + "'");
        }
    }

    @Command(name = "list", description = "Lists keys with their revisions, leases and values.")
    static final class ListKeys extends CoordinationCommand {

        record Row(
                String key,
                String value,
                long revision,
                @Nullable String lease) {}

        @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Only the keys that start with this.")
        private String prefix = "";

        @Override
        void run(Coordinator coordinator, Inspector inspector) {
            printHeader("key", "revision", "lease", "value");
            inspector.keys(prefix, entry -> {
                String lease = entry.lease() == 0 ? null : Long.toString(entry.lease());
                Row row = new Row(entry.key(), entry.value(), entry.revision(), lease);
                print(row, row.key(), row.revision(), lease == null ? "-" : lease, row.value());
            });
        }
    }
}
