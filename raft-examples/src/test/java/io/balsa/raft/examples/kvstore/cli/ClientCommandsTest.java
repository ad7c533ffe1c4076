package io.balsa.raft.examples.kvstore.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.OutcomeUnknownException;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.examples.Examples;
import io.balsa.raft.examples.kvstore.KvStoreMain;
import io.balsa.raft.examples.kvstore.http.FakeServerFixture;
import io.balsa.raft.examples.kvstore.state.Bytes;
import io.balsa.raft.fixtures.ChildProcess.Result;
import io.balsa.raft.remote.admin.json.StrictJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

@DisplayName("ClientCommandsTest: The client commands")
@Tag("long")
class ClientCommandsTest extends FakeServerFixture {

    @Test
    @DisplayName("print the store's replies as text")
    void printText() throws IOException {
        Path batch = Files.writeString(directory.resolve("batch.json"), """
                {"commands": [{"op": "get", "key": "n"}, {"op": "delete", "key": "none"}]}""");

        assertThat(run("put", "a", "one")).isEqualTo(done(""));
        assertThat(run("set", "b", "two", "--ttl", "24h")).isEqualTo(done(""));
        assertThat(run("get", "a")).isEqualTo(done("one"));
        assertThat(run("increment", "n")).isEqualTo(done("1"));
        assertThat(run("increment", "n", "--by", "-4")).isEqualTo(done("-3"));
        assertThat(run("exists", "a")).isEqualTo(done("yes"));
        assertThat(run("ttl", "a")).isEqualTo(done("never expires"));
        assertThat(run("ttl", "b").out()).matches("expires in 86[34]\\d{5} ms\\R");
        assertThat(run("expire", "b", "--never")).isEqualTo(done(""));
        assertThat(run("ttl", "b")).isEqualTo(done("never expires"));
        assertThat(run("expire", "b", "1h")).isEqualTo(done(""));
        assertThat(run("keys")).isEqualTo(done("a", "b", "n"));
        assertThat(run("keys", "[!a-m]")).isEqualTo(done("n"));
        assertThat(run("scan", "[an]")).isEqualTo(done("a\tone", "n\t-3"));
        assertThat(run("scan", "--limit", "1")).isEqualTo(done("a\tone", "there may be more: --after 'a'"));
        assertThat(run("scan", "--after", "b")).isEqualTo(done("n\t-3"));
        assertThat(run("batch", batch.toString())).isEqualTo(done("1 done -3", "2 absent"));
        assertThat(run("size")).isEqualTo(done("3"));
        assertThat(run("stats")).isEqualTo(done("3 keys, of which 1 expire, with 8 bytes of values"));
        assertThat(run("delete", "a")).isEqualTo(done("deleted"));
        assertThat(run("delete", "a")).isEqualTo(done("was absent"));
        assertThat(run("flush", "--yes")).isEqualTo(done(""));
        assertThat(run("size")).isEqualTo(done("0"));
    }

    @Test
    @DisplayName("refuse an oversized file with the remedy")
    void refuseOversizedFiles() throws IOException {
        String largest =
                Files.write(directory.resolve("largest"), new byte[1 << 20]).toString();
        String big = Files.write(directory.resolve("big"), new byte[5 << 20]).toString();

        assertThat(run("put", "k", "--file", largest)).isEqualTo(done(""));
        assertThat(run("put", "k", "--file", big).err()).contains("split it");
        assertThat(run("batch", big).err()).contains("split it");
        assertThat(run("members", "@" + big).err()).contains("4 MiB; check the path");
        assertThat(run("put", "k", "@" + big)).isEqualTo(done(""));
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(
            strings = {
                "put a 1",
                "get n",
                "delete n",
                "cas n --expect 1 2",
                "increment n",
                "exists n",
                "expire n 5s",
                "ttl n",
                "keys",
                "scan",
                "batch BATCH",
                "size",
                "stats",
                "flush --yes",
                "members",
                "doctor",
                "transfer 2",
                "snapshot",
                "add 4 http://d:1",
                "remove 3",
            })
    @DisplayName("print exactly one JSON object with --json")
    void printJson(String line) throws IOException {
        run("put", "n", "1");
        Path batch = Files.writeString(
                directory.resolve("batch.json"), "{\"commands\": [{\"op\": \"get\", \"key\": \"n\"}]}");

        Result run = run((line.replace("BATCH", batch.toString()) + " --json").split(" ", -1));

        JsonNode json = StrictJson.readObject(run.out().getBytes(StandardCharsets.UTF_8));
        assertThat(json.isEmpty()).isFalse();
        assertThat(run.err()).isEmpty();
    }

    @Test
    @DisplayName("exit with code 1 and the reason when they fail")
    void exitWith1OnFailure() {
        run("put", "text", "12abc");

        assertThat(run("exists", "none")).isEqualTo(new Result(ExitCode.FAILED, lines("no"), ""));
        assertThat(run("get", "none")).isEqualTo(failed("there is no key 'none'"));
        assertThat(run("ttl", "none")).isEqualTo(failed("there is no key 'none'"));
        assertThat(run("expire", "none", "1s")).isEqualTo(failed("there is no key 'none'"));
        assertThat(run("increment", "text")).isEqualTo(failed("the value is not a whole number of 64 bits"));
        assertThat(run("cas", "text", "--expect-absent", "x"))
                .isEqualTo(failed("nothing was changed: the key holds '12abc'"));
        assertThat(run("keys", "[a").exitCode()).isEqualTo(ExitCode.FAILED);
    }

    @Test
    @DisplayName("exit with code 2 on a usage error, and change nothing")
    void exitWith2OnUsageError() {
        run("put", "a", "1");

        for (String line : List.of("flush", "expire a", "expire a 1s --never", "expire a soon", "increment a --by x")) {
            assertThat(run(line.split(" ", -1)).exitCode()).as(line).isEqualTo(ExitCode.USAGE);
        }

        assertThat(node.lastIndex()).isEqualTo(1);
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"put a 1", "delete a", "increment a", "cas a --expect-absent 1", "flush --yes"})
    @DisplayName("exit with code 3 when the outcome is unknown")
    void exitWith3OnUnknownOutcome(String line) {
        node.failWith(new OutcomeUnknownException("lost its leadership"));

        Result run = run(line.split(" ", -1));

        assertThat(run.exitCode()).isEqualTo(ExitCode.OUTCOME_UNKNOWN);
        assertThat(run.err()).contains("the outcome is unknown");
    }

    @Test
    @DisplayName("each have help that lists the exit codes")
    void haveHelp() {
        List<CommandLine> all = new ArrayList<>();
        addAll(KvStoreMain.commandLine(), all);

        assertThat(all).hasSizeGreaterThan(35);
        for (CommandLine command : all) {
            assertThat(command.execute("--help")).isEqualTo(ExitCode.OK);
            String usage = command.getUsageMessage();
            assertThat(usage)
                    .startsWith("Usage: " + command.getCommandSpec().qualifiedName())
                    .contains("Exit codes:");
            assertThat(command.getCommandSpec().usageMessage().description())
                    .as(usage)
                    .isNotEmpty();
        }
    }

    private static void addAll(CommandLine command, List<CommandLine> all) {
        command.setOut(new PrintWriter(new StringWriter()));
        all.add(command);
        // Some commands have an alias.
        new LinkedHashSet<>(command.getSubcommands().values()).forEach(one -> addAll(one, all));
    }

    @Test
    @DisplayName("take keys and values that begin with @ literally")
    void keepLeadingAtSigns() throws IOException {
        String file = "@" + Files.writeString(directory.resolve("alice"), "contents");

        for (String text : List.of(file, "@@x", "@", "@" + directory)) {
            assertThat(run("put", text, text)).isEqualTo(done(""));
            assertThat(machine.value(text)).contains(Bytes.utf8(text));
            assertThat(run("cas", text, "--expect", text, "next")).isEqualTo(done(""));
        }
    }

    @Test
    @DisplayName("read options from argument files, except after --")
    void readArgumentFiles() throws IOException {
        String address = "127.0.0.1:" + server.port();
        String options = "@" + Files.writeString(directory.resolve("options"), "# comment\n--cluster " + address);
        String value = "@" + Files.writeString(directory.resolve("value"), address);
        String line = "@" + Files.writeString(directory.resolve("line"), "get a --cluster " + address);

        assertThat(Examples.kvstore("put", options, "--", "a", options).err()).isEmpty();

        assertThat(Examples.kvstore("get", "a", options).out()).isEqualTo(lines(options));
        assertThat(Examples.kvstore("get", "a", "--cluster", value).out()).isEqualTo(lines(options));
        assertThat(Examples.kvstore(line).out()).isEqualTo(lines(options));
        assertThat(Examples.kvstore("status", options).exitCode()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"ISO-8859-1, gr\u00fcn", "UTF-16, green", "UTF-16LE, green", "UTF-16BE, green"})
    @DisplayName("refuse a batch or a file of arguments that is not UTF-8")
    void refuseOtherEncodings(Charset charset, String key) throws IOException {
        String commands = "{\"commands\": [{\"op\": \"delete\", \"key\": \"" + key + "\"}]}";
        Path batch = Files.writeString(directory.resolve("batch"), commands, charset);
        Path line = Files.writeString(directory.resolve("line"), "delete " + key, charset);

        assertThat(run("batch", batch.toString()).err())
                .contains(batch + ": the file is not UTF-8 text; save it as UTF-8");
        assertThat(Examples.kvstore("@" + line).err())
                .contains(line + ": the file is not UTF-8 text; save it as UTF-8");
        assertThat(node.lastIndex()).isZero();
    }

    @Test
    @DisplayName("read a file of arguments that begins with a byte order mark")
    void readMarkedArguments() throws IOException {
        Path line = Files.writeString(directory.resolve("line"), "\uFEFF--help\r\n");

        assertThat(Examples.kvstore("@" + line)).isEqualTo(Examples.kvstore("--help"));
    }

    @Test
    @DisplayName("refuse an argument that the locale could not decode")
    void refuseUndecodableArguments() {
        Result run = run("put", "a", new String("grüß".getBytes(StandardCharsets.UTF_8), StandardCharsets.US_ASCII));

        assertThat(run.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains("UTF-8 locale");
        assertThat(node.lastIndex()).isZero();
    }

    @Test
    @DisplayName("do not print a binary value as mangled text")
    void refuseToPrintBinaryValues() throws IOException {
        run(
                "put",
                "a",
                "--file",
                Files.write(directory.resolve("binary"), new byte[] {-1}).toString());

        assertThat(run("get", "a")).isEqualTo(failed("the value is not UTF-8 text; get it with --file or --json"));
    }

    @Test
    @DisplayName("quote a key that would reorder its line, but not right-to-left letters or joiners")
    void quoteBidirectionalControls() {
        String persian = "\u0645\u06cc\u200c\u0631\u0648\u0645";
        run("put", "a" + Character.toString(0x202e), "plain");
        run("put", "b" + Character.toString(0x2067), "plain");
        run("put", persian, "plain");

        assertThat(run("keys")).isEqualTo(done("$'a\\xe2\\x80\\xae'", "$'b\\xe2\\x81\\xa7'", persian));
    }

    @Test
    @DisplayName("quote stored control characters in listings, and cursors for the shell")
    void quoteControlCharacters() {
        run("put", "a'\u001b[2J\n\\", "\u009b\t");
        run("put", "b'c\\", "plain");
        run("put", "z", "plain");
        String first = "$'a\\'\\x1b[2J\\n\\\\'";

        assertThat(run("keys")).isEqualTo(done(first, "b'c\\", "z"));
        assertThat(run("scan", "--limit", "1"))
                .isEqualTo(done(first + "\t$'\\xc2\\x9b\\t'", "there may be more: --after " + first));
        assertThat(run("scan", "--json").out()).contains("\\u009b\\t");
        assertThat(run("scan", "--limit", "2").out()).endsWith(lines("--after 'b'\\''c\\'"));
        assertThat(run("cas", "a'\u001b[2J\n\\", "--expect", "x", "y"))
                .isEqualTo(failed("nothing was changed: the key holds $'\\xc2\\x9b\\t'"));
    }

    @Test
    @DisplayName("accept any key as a cursor, and print no cursor that a shell would truncate")
    void acceptAnyCursor() {
        run("put", "a\0b", "one");
        run("put", "b", "two");

        assertThat(run("scan", "--after", "--json").out()).endsWith(lines("b\ttwo"));
        assertThat(run("scan", "--after=b")).isEqualTo(done(""));
        assertThat(run("scan", "--limit", "1").out()).contains("NUL").doesNotContain("--after");
    }

    private Result run(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--cluster", "http://127.0.0.1:" + server.port()));
        return Examples.kvstore(all.toArray(String[]::new));
    }

    private static Result done(String... lines) {
        return new Result(ExitCode.OK, lines[0].isEmpty() ? "" : lines(lines), "");
    }

    private static Result failed(String sentence) {
        return new Result(ExitCode.FAILED, "", lines("kvstore: " + sentence));
    }

    private static String lines(String... lines) {
        return String.join(System.lineSeparator(), lines) + System.lineSeparator();
    }
}
