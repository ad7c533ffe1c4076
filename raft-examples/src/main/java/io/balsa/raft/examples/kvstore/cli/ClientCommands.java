package io.balsa.raft.examples.kvstore.cli;

import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.examples.kvstore.client.KvClient.UnknownOutcome;
import io.balsa.raft.examples.kvstore.protocol.HttpUrls;
import io.balsa.raft.examples.kvstore.protocol.Json;
import io.balsa.raft.examples.kvstore.state.Bytes;
import io.balsa.raft.examples.kvstore.state.KvCodec;
import io.balsa.raft.remote.admin.HttpAnswer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The commands that read and write keys, such as {@code put}, {@code get}, {@code scan} and {@code batch}. */
public final class ClientCommands {

    private static final byte[] NOTHING = {};

    private ClientCommands() {}

    /** Stops reading at the server's limit, because the input may be larger than the heap. */
    private static byte[] readBody(InputStream in, String what) throws IOException, CommandFailure {
        byte[] body = in.readNBytes(KvCodec.MAX_VALUE_BYTES + 1);
        if (body.length > KvCodec.MAX_VALUE_BYTES) {
            throw new CommandFailure("the " + what + " is longer than " + KvCodec.MAX_VALUE_BYTES
                    + " bytes; split it into smaller ones");
        }
        return body;
    }

    /** The retry option of {@code put} and {@code delete}. */
    static final class RetryOptions {

        @Option(
                names = "--retry-unknown",
                description = "Retry even if the outcome is unknown. Safe only for a key with one writer: a retry could"
                        + " overwrite another client's write.")
        private boolean retryUnknown;

        UnknownOutcome unknownOutcome() {
            return retryUnknown ? UnknownOutcome.RETRY : UnknownOutcome.FAIL;
        }
    }

    /** {@code kvstore put}. */
    @Command(name = "put", aliases = "set", description = "Sets a key.")
    public static final class Put extends ClientCommand.OfKey {

        @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", description = "The value, or --file.")
        private @Nullable String value;

        @Option(names = "--file", paramLabel = "FILE", description = "Read the value from a file.")
        private @Nullable Path file;

        @Option(
                names = "--ttl",
                paramLabel = "DURATION",
                description = "Time to live. Without it, any earlier expiry is cleared.")
        private @Nullable Duration ttl;

        @Mixin
        private final RetryOptions retry = new RetryOptions();

        @Override
        int run() throws CommandFailure {
            oneOf(value != null, file != null, "a put needs VALUE or --file, and not both");
            String path = path(ttl == null ? "" : "?ttlMillis=" + ttl.toMillis());
            print(successOf(client(retry.unknownOutcome()).ask("PUT", path, value())), "");
            return ExitCode.OK;
        }

        private byte[] value() throws CommandFailure {
            if (file == null) {
                return String.valueOf(value).getBytes(StandardCharsets.UTF_8);
            }
            try (InputStream in = Files.newInputStream(file)) {
                return readBody(in, "value");
            } catch (IOException e) {
                throw cannot("read", file, e);
            }
        }
    }

    /** {@code kvstore get}. */
    @Command(name = "get", description = "Prints a key's value, using a linearizable read.")
    public static final class Get extends ClientCommand.OfKey {

        @Option(names = "--file", paramLabel = "FILE", description = "Write the raw value to a file.")
        private @Nullable Path file;

        @Override
        int run() throws CommandFailure {
            Optional<byte[]> value = client(UnknownOutcome.FAIL).get(checkedKey());
            if (value.isEmpty()) {
                throw noSuchKey();
            }
            Map<String, @Nullable Object> json = new LinkedHashMap<>();
            json.put("key", key);
            if (file == null) {
                Json.putValue(json, "value", value.map(Bytes::copyOf));
                print(json, "");
            } else {
                write(file, value.get());
                json.put("file", file.toString());
                print(json, "");
            }
            if (file == null && !asJson) {
                String text = Bytes.owned(value.get())
                        .asText()
                        .orElseThrow(
                                () -> new CommandFailure("the value is not UTF-8 text; get it with --file or --json"));
                out().println(text); // an empty value prints an empty line
            }
            return ExitCode.OK;
        }

        private static void write(Path file, byte[] value) throws CommandFailure {
            try {
                Files.write(file, value);
            } catch (IOException e) {
                throw cannot("written", file, e);
            }
        }
    }

    /** {@code kvstore delete}. */
    @Command(name = "delete", description = "Deletes a key; succeeds if it is absent.")
    public static final class Delete extends ClientCommand.OfKey {

        @Mixin
        private final RetryOptions retry = new RetryOptions();

        @Override
        int run() throws CommandFailure {
            JsonNode answer = successOf(client(retry.unknownOutcome()).ask("DELETE", path(""), new byte[0]));
            print(answer, answer.path("existed").asBoolean(true) ? "deleted" : "was absent");
            return ExitCode.OK;
        }
    }

    /** {@code kvstore cas}. */
    @Command(name = "cas", description = "Compare-and-set: changes a key if it has the expected value.")
    public static final class Cas extends ClientCommand.OfKey {

        /** The expected state of the key. */
        static final class Expectation {
            @Option(names = "--expect", paramLabel = "VALUE", description = "The expected value.")
            @Nullable
            String expect;

            @Option(names = "--expect-absent", description = "Only if there is no such key.")
            boolean absent;
        }

        @ArgGroup(multiplicity = "1")
        private Expectation expectation = new Expectation();

        @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", description = "The new value, or --delete.")
        private @Nullable String value;

        @Option(names = "--delete", description = "Delete the key.")
        private boolean delete;

        @Override
        int run() throws CommandFailure {
            oneOf(value != null, delete, "a cas needs VALUE or --delete, and not both");
            Map<String, @Nullable String> body = new LinkedHashMap<>();
            body.put("expect", expectation.expect);
            body.put("value", value);
            HttpAnswer answer = ask("POST", path("/cas"), JsonMapper.shared().writeValueAsBytes(body));
            if (answer.status() == 409) {
                JsonNode mismatch = answer.json();
                throw new CommandFailure("nothing was changed: " + describe(mismatch));
            }
            print(successOf(answer), "");
            return ExitCode.OK;
        }

        private static String describe(JsonNode mismatch) {
            JsonNode actual = mismatch.path("actual");
            if (actual.isString()) {
                return "the key holds " + quoted(actual.stringValue());
            }
            return actual.isNull() ? "there is no such key" : "the key holds bytes that are not text";
        }
    }

    /** {@code kvstore increment}. */
    @Command(name = "increment", description = "Adds to a key's integer value and prints the result.")
    public static final class Increment extends ClientCommand.OfKey {

        @Option(
                names = "--by",
                defaultValue = "1",
                paramLabel = "N",
                description = "Amount to add; may be negative (default: ${DEFAULT-VALUE}).")
        private long by;

        @Override
        int run() throws CommandFailure {
            byte[] body = JsonMapper.shared().writeValueAsBytes(Map.of("by", by));
            JsonNode answer = successOf(ask("POST", path("/increment"), body));
            print(answer, answer.path("value").asString());
            return ExitCode.OK;
        }
    }

    /** {@code kvstore exists}. */
    @Command(name = "exists", description = "Checks whether a key exists: yes (0) or no (1).")
    public static final class Exists extends ClientCommand.OfKey {

        @Override
        int run() throws CommandFailure {
            HttpAnswer answer = ask("GET", path("/ttl"), NOTHING);
            boolean exists = !KvClient.isAbsent(answer);
            if (exists) {
                successOf(answer);
            }
            print(Map.of("exists", exists), exists ? "yes" : "no");
            return exists ? ExitCode.OK : ExitCode.SOFTWARE;
        }
    }

    /** {@code kvstore expire}. */
    @Command(name = "expire", description = "Sets or clears a key's expiry.")
    public static final class Expire extends ClientCommand.OfKey {

        @Parameters(index = "1", arity = "0..1", paramLabel = "DURATION", description = "Time to live, or --never.")
        private @Nullable Duration ttl;

        @Option(names = "--never", description = "Clear the expiry.")
        private boolean never;

        @Override
        int run() throws CommandFailure {
            oneOf(ttl != null, never, "an expire needs DURATION or --never, and not both");
            Map<String, @Nullable Long> body =
                    Collections.singletonMap("ttlMillis", ttl == null ? null : ttl.toMillis());
            JsonNode answer =
                    successOf(ask("POST", path("/expire"), JsonMapper.shared().writeValueAsBytes(body)));
            if (!answer.path("existed").asBoolean(false)) {
                throw noSuchKey();
            }
            print(answer, "");
            return ExitCode.OK;
        }
    }

    /** {@code kvstore ttl}. */
    @Command(name = "ttl", description = "Prints a key's remaining time to live.")
    public static final class Ttl extends ClientCommand.OfKey {

        @Override
        int run() throws CommandFailure {
            HttpAnswer answer = ask("GET", path("/ttl"), NOTHING);
            if (KvClient.isAbsent(answer)) {
                throw noSuchKey();
            }
            JsonNode json = successOf(answer);
            JsonNode millis = json.path("ttlMillis");
            print(json, millis.isNull() ? "never expires" : "expires in " + millis.asString() + " ms");
            return ExitCode.OK;
        }
    }

    /** Base class of the commands that take a key pattern. */
    abstract static class Matching extends ClientCommand {

        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "PATTERN",
                defaultValue = "*",
                description = "Glob pattern: * matches any text, ? one character, [a-z] a class, [!a-z] its complement;"
                        + " a backslash escapes (default: all keys).")
        private String pattern = "";

        final String query() {
            return "?match=" + HttpUrls.encodeKey(pattern);
        }
    }

    /** {@code kvstore keys}. */
    @Command(name = "keys", description = "Prints up to 10000 keys from one consistent read.")
    public static final class Keys extends Matching {

        @Override
        int run() throws CommandFailure {
            JsonNode answer = successOf(ask("GET", "/keys" + query(), NOTHING));
            List<String> keys = new ArrayList<>();
            answer.path("keys").forEach(key -> keys.add(safe(key.asString())));
            print(answer, String.join(System.lineSeparator(), keys));
            return ExitCode.OK;
        }
    }

    /** Takes the next argument even if it looks like an option, because a cursor can be any key. */
    static final class AnyKey implements IParameterConsumer {

        @Override
        @SuppressWarnings("JdkObsolete") // picocli passes a Stack
        public void consumeParameters(Stack<String> arguments, ArgSpec option, CommandSpec command) {
            if (arguments.isEmpty()) {
                throw new ParameterException(command.commandLine(), "--after needs a key");
            }
            option.setValue(arguments.pop());
        }
    }

    /** {@code kvstore scan}. */
    @Command(name = "scan", description = "Prints keys and values page by page; with --json, one page per line.")
    public static final class Scan extends Matching {

        @Option(
                names = "--after",
                paramLabel = "KEY",
                parameterConsumer = AnyKey.class,
                description = "Resume after this key.")
        private String after = "";

        @Option(
                names = "--limit",
                paramLabel = "N",
                description = "Print one page of up to this many keys (1 to 1000) and the next cursor.")
        private @Nullable Integer limit;

        @Override
        int run() throws CommandFailure {
            String next = after;
            do {
                String more = (limit == null ? "" : "&limit=" + limit)
                        + (next.isEmpty() ? "" : "&after=" + HttpUrls.encodeKey(next));
                JsonNode page = successOf(ask("GET", "/scan" + query() + more, NOTHING));
                next = page.path("next").asString("");
                List<String> lines = new ArrayList<>();
                page.path("entries").forEach(entry -> lines.add(line(entry)));
                print(page, String.join(System.lineSeparator(), lines));
            } while (!next.isEmpty() && limit == null && !out().checkError());
            if (!next.isEmpty() && !asJson) {
                out().println(
                                next.indexOf(0) < 0
                                        ? "there may be more: --after " + quoted(next)
                                        : "there may be more, but no shell can pass the NUL in the last key: use another --limit, or none");
            }
            return ExitCode.OK;
        }

        private static String line(JsonNode entry) {
            String value = safe(entry.path("value").asString("(not text)"));
            String ttl = entry.path("ttlMillis").asString("");
            return safe(entry.path("key").asString()) + "\t" + value + (ttl.isEmpty() ? "" : "\t" + ttl + " ms");
        }
    }

    /** {@code kvstore batch}. */
    @Command(
            name = "batch",
            description = "Applies several commands atomically. See raft-examples/README.md for the format.")
    public static final class Batch extends ClientCommand {

        @Parameters(index = "0", paramLabel = "FILE", description = "The commands, in JSON; - for standard input.")
        private Path file = Path.of("");

        @Override
        int run() throws CommandFailure {
            JsonNode answer = successOf(ask("POST", "/batch", commands()));
            List<String> lines = new ArrayList<>();
            for (JsonNode result : answer.path("results")) {
                String value = result.path("value").asString(result.has("valueBase64") ? "(not text)" : "");
                lines.add((lines.size() + 1) + " " + result.path("status").asString()
                        + (value.isEmpty() ? "" : " " + safe(value)));
            }
            print(answer, String.join(System.lineSeparator(), lines));
            return ExitCode.OK;
        }

        private byte[] commands() throws CommandFailure {
            try (InputStream in = file.toString().equals("-") ? System.in : Files.newInputStream(file)) {
                return TextFiles.requireUtf8(file.toString(), readBody(in, "batch"));
            } catch (IOException e) {
                throw cannot("read", file, e);
            }
        }
    }

    /** {@code kvstore size}. */
    @Command(name = "size", description = "Prints the number of keys.")
    public static final class Size extends ClientCommand {

        @Override
        int run() throws CommandFailure {
            JsonNode answer = successOf(ask("GET", "/size", NOTHING));
            print(answer, answer.path("size").asString());
            return ExitCode.OK;
        }
    }

    /** {@code kvstore stats}. */
    @Command(name = "stats", description = "Prints key and byte counts; see 'status' for the servers.")
    public static final class Stats extends ClientCommand {

        @Override
        int run() throws CommandFailure {
            JsonNode answer = successOf(ask("GET", "/store", NOTHING));
            print(
                    answer,
                    answer.path("keys").asString() + " keys, of which "
                            + answer.path("expiring").asString() + " expire, with "
                            + answer.path("valueBytes").asString() + " bytes of values");
            return ExitCode.OK;
        }
    }

    /** {@code kvstore flush}. */
    @Command(name = "flush", description = "Removes every key.")
    public static final class Flush extends ClientCommand {

        @Option(names = "--yes", description = "Confirm removing every key.")
        private boolean yes;

        @Override
        int run() throws CommandFailure {
            if (!yes) {
                throw usageError("this removes every key; add --yes to confirm");
            }
            print(successOf(ask("POST", "/flush", NOTHING)), "");
            return ExitCode.OK;
        }
    }
}
