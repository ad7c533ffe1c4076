package io.balsa.raft.examples.kvstore.cli;

import io.balsa.raft.cli.ClientOptions;
import io.balsa.raft.cli.MainCommand;
import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.client.KvClient.UnknownOutcome;
import io.balsa.raft.examples.kvstore.protocol.HttpUrls;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.HttpAnswer;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Base class of the commands that read or write keys. */
abstract class ClientCommand extends Subcommand {

    @Mixin
    final ClientOptions options = new ClientOptions();

    @Option(names = "--json", description = "Print a JSON object.")
    boolean asJson;

    private @Nullable AdminClient admin;

    /** Base class of the commands that take one key. */
    abstract static class OfKey extends ClientCommand {

        @Parameters(index = "0", paramLabel = "KEY", description = "The key: 1 to 1024 bytes of UTF-8.")
        String key = "";

        /** Returns the key's URL path, followed by the suffix. */
        final String path(String suffix) {
            return "/kv/" + HttpUrls.encodeKey(checkedKey()) + suffix;
        }

        final String checkedKey() {
            return HttpUrls.checkedKey(key);
        }

        final CommandFailure noSuchKey() {
            return new CommandFailure("there is no key " + quoted(key));
        }
    }

    /** Prints the result, and returns the exit code. */
    abstract int run() throws CommandFailure;

    @Override
    public final Integer call() throws CommandFailure {
        try {
            return run();
        } finally {
            if (admin != null) {
                admin.http().close(); // or its thread delays the JVM's exit
            }
        }
    }

    final void oneOf(boolean first, boolean second, String message) {
        if (first == second) {
            throw usageError(message);
        }
    }

    final KvClient client(UnknownOutcome unknownOutcome) {
        if (options.group() != 0) {
            throw usageError("the store has only group 0");
        }
        admin = options.client();
        return new KvClient(admin, unknownOutcome);
    }

    /** Sends a read, or a write that must not be retried if its outcome is unknown. */
    final HttpAnswer ask(String method, String path, byte[] body) {
        return client(UnknownOutcome.FAIL).ask(method, path, body);
    }

    /** Returns the body of a successful response. Any other response fails the command with the server's error. */
    static JsonNode successOf(HttpAnswer answer) throws CommandFailure {
        JsonNode body = answer.json();
        if (answer.status() != 200) {
            throw new CommandFailure(body.path("error").asString("the server answered " + answer.status()));
        }
        return body;
    }

    final void print(Object json, String text) {
        if (asJson) {
            out().println(MainCommand.escapedJson(JsonMapper.shared().writeValueAsString(json)));
        } else if (!text.isEmpty()) {
            out().println(text);
        }
    }

    /** The text itself, or {@link #quoted} if it has control characters. */
    static String safe(String text) {
        return MainCommand.escaped(text).equals(text) ? text : quoted(text);
    }

    /** One word for bash: {@code 'text'}, or {@code $'text'} with escapes if it has control characters. */
    static String quoted(String text) {
        return MainCommand.escaped(text).equals(text)
                ? "'" + text.replace("'", "'\\''") + "'"
                : "$'" + MainCommand.escaped(text.replace("\\", "\\\\").replace("'", "\\'")) + "'";
    }

    static CommandFailure cannot(String what, Path file, IOException cause) {
        return new CommandFailure("the file " + file + " cannot be " + what + " ("
                + cause.getClass().getSimpleName() + ")");
    }
}
