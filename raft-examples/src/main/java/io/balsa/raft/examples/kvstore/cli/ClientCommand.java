package io.balsa.raft.examples.kvstore.cli;

import io.balsa.raft.cli.ClientOptions;
import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.client.KvClient.UnknownOutcome;
import io.balsa.raft.examples.kvstore.protocol.HttpUrls;
import io.balsa.raft.examples.kvstore.protocol.StrictJson;
import io.balsa.raft.remote.admin.HttpAnswer;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** Base class of the commands that read or write keys. */
abstract class ClientCommand extends Subcommand {

    @Mixin
    final ClientOptions options = new ClientOptions();

    @Option(names = "--json", description = "Print a JSON object.")
    boolean asJson;

    /** What those share that are about one key. */
    abstract static class OfKey extends ClientCommand {

        @Parameters(index = "0", paramLabel = "KEY", description = "The key: 1 to 1024 bytes of UTF-8.")
        String key = "";

        /** The place of the key, or one below it. */
        final String path(String below) {
            return "/kv/" + HttpUrls.encodeKey(checkedKey()) + below;
        }

        final String checkedKey() {
            return HttpUrls.checkedKey(key);
        }

        final CommandFailure noSuchKey() {
            return new CommandFailure("there is no key " + ShellText.quoted(key));
        }
    }

    final void oneOf(boolean first, boolean second, String sentence) {
        if (first == second) {
            throw usageError(sentence);
        }
    }

    final KvClient client(UnknownOutcome unknownOutcome) {
        if (options.group() != 0) {
            throw usageError("the store has only group 0");
        }
        return new KvClient(options.client(), unknownOutcome);
    }

    /** Reads, or writes what must not be written twice. */
    final HttpAnswer ask(String method, String path, byte[] body) {
        return client(UnknownOutcome.FAIL).ask(method, path, body);
    }

    /** The answer to a success; anything else is a failure that says why. */
    static JsonNode successOf(HttpAnswer answer) throws CommandFailure {
        JsonNode body = answer.json();
        if (answer.status() != 200) {
            throw new CommandFailure(body.path("error").asString("the server answered " + answer.status()));
        }
        return body;
    }

    final void print(Object json, String text) {
        if (asJson) {
            out().println(StrictJson.line(json));
        } else if (!text.isEmpty()) {
            out().println(text);
        }
    }

    static CommandFailure cannot(String what, Path file, IOException cause) {
        return new CommandFailure("the file " + file + " cannot be " + what + " ("
                + cause.getClass().getSimpleName() + ")");
    }
}
