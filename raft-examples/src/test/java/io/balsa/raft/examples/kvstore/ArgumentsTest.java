package io.balsa.raft.examples.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.cli.common.ExitCode;
import io.balsa.raft.event.EventLogConfig;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.examples.kvstore.http.ClientSecurity;
import io.balsa.raft.examples.kvstore.server.PeerSecurity;
import io.balsa.raft.examples.kvstore.server.Peers;
import io.balsa.raft.examples.kvstore.server.SelfManaged;
import io.balsa.raft.examples.kvstore.server.ServerSettings;
import io.balsa.raft.examples.kvstore.server.StartMode;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.remote.admin.ServerUrls;
import io.balsa.raft.text.Endpoint;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@DisplayName("ArgumentsTest: The command line")
@Tag("long")
class ArgumentsTest {

    private static final String SERVER = "server --id 1 --listen localhost:7001 --http localhost:8081";
    private static final String PEERS = " --peers 1=http://localhost:7001";
    private static final String SELF_MANAGED =
            "server --self-managed --data DIR --listen localhost:0 --http localhost:0"
                    + " --peers 1=localhost:1,2=localhost:2,3=localhost:3";

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "``                                             | a command is missing",
                "fly                                            | Unmatched argument",
                "demo --high                                    | Unknown option: '--high'",
                SERVER + " --data DIR                           | Missing required option: '--peers",
                SERVER + PEERS + " --data DIR --bogus           | Unknown option: '--bogus'",
                SERVER + " --data DIR --peers 1                 | '1' is not ID=http://HOST:PORT",
                SERVER + " --data DIR --peers 0=http://a:1      | with a positive ID",
                SERVER + " --data DIR --peers 1=ftp://a:1       | 'ftp://a:1' is not an address",
                SERVER + " --data DIR --peers 1=http://a        | 'http://a' is not an address",
                SERVER + " --data DIR --peers 1=http://a:1,1=http://b:1 | two peers have the id 1",
                SERVER + " --data DIR --peers 1=http://a:1,2=http://a:1 | two peers have the address",
                SERVER
                        + " --data DIR --peers 2=http://a:1,3=http://b:1 | id 1 is not in the peer list, which has [2, 3]",
                SERVER + PEERS + " --data DIR/${ID}             | has an unresolved variable",
                SERVER + PEERS + " --data DIR --id x            | 'x' is not a whole number",
                SERVER + PEERS + " --data DIR --http localhost  | 'localhost' is not an address",
                SERVER + PEERS + " --data DIR --http a:70000    | 'a:70000' is not an address",
                SERVER + PEERS + " --data DIR --heartbeat 5     | '5' is not a duration",
                SERVER + PEERS + " --data DIR --join            | a joining server must not be in its own peer list",
                "server --id 1 --listen 0.0.0.0:1 --http [::]:2 --peers 2=http://a:1 --data DIR --join"
                        + "                                     | needs a reachable host",
                SERVER + PEERS + " --data DIR --snapshot-every -1 | is -1 but must be at least 0",
                SELF_MANAGED + " --id 4 --join                  | --self-managed and --join exclude each other",
                SELF_MANAGED + " --id 4                         | give a reachable host and port in --advertise",
                SELF_MANAGED + " --id 4 --advertise 0.0.0.0:4   | give a reachable host and port in --advertise",
                SELF_MANAGED + " --id 4 --advertise localhost:2 | which --peers gives to node 2",
                SELF_MANAGED + " --id 1 --advertise localhost:4 | --peers lists node 1 at http://localhost:1",
                SELF_MANAGED + " --id 1 --voters 4              | voters",
                SELF_MANAGED + " --id 1 --replace-after 1s      | replaceAfter",
                SELF_MANAGED + " --id 1 --remove-after 1m       | removeAfter",
                SERVER + PEERS + " --data DIR --self-managed    | at least 3 initial members in --peers",
                SERVER + PEERS + " --data DIR --voters 3        | --voters needs --self-managed",
                SERVER + PEERS + " --data DIR --advertise a:1   | --advertise needs --self-managed",
                SERVER + PEERS + " --data DIR --replace-after 1m | --replace-after needs --self-managed",
                SERVER + PEERS + " --data DIR --remove-after 1h | --remove-after needs --self-managed",
                "put --cluster http://a:1 k                     | a put needs VALUE or --file",
                "put --cluster a k v                            | 'a' is not an address",
                "put --cluster a:0 k v                          | its port is 0",
                SERVER + PEERS + " --data DIR --snapshot-bytes 1x | '1x' is not a size",
                SERVER + PEERS + " --data DIR --address-override 1=a | 'a' is not an address",
                "server --id 1 --listen localhost:0 --http https://localhost:0 --data DIR" + PEERS + " | plain HTTP",
                "server --id 1 --listen https://localhost:0 --http localhost:0 --data DIR" + PEERS + " | certificates",
                "get --cluster http://a:1,, k                   | an item is empty",
                "get --cluster http://a:1                       | Missing required parameter: 'KEY'",
                "get --cluster http://a:1 --timeout 0s k        | --timeout must be positive",
                "cas --cluster http://a:1 k v                   | Missing required",
                "cas --cluster http://a:1 k --expect 1 --expect-absent v | mutually exclusive",
                "status                                         | Missing required option: '--cluster",
                "members                                        | Missing required option: '--cluster",
                "add --cluster http://a:1 4                     | Missing required parameter: 'ADDRESS'",
                "add --cluster http://a:1 x http://b:1          | 'x' is not a whole number",
                "replace --cluster http://a:1 1 2               | Missing required parameter: 'ADDRESS'",
                "remove --cluster http://a:1                    | Missing required parameter: 'ID'",
                "transfer --cluster http://a:1 --timeout 0s     | --timeout must be positive",
                "features on --cluster http://a:1               | 'features activate",
                "features --library 2 --cluster http://a:1      | 'features activate",
                "force-membership --data DIR --id 1             | Missing required option: '--address",
                "force-membership --data DIR --id 1 --address a --yes | 'a' is not an address",
                "force-membership --data DIR --id 1 --address 0.0.0.0:1 --yes | is a wildcard",
                "force-membership --data DIR --id 0 --address http://a:1 --yes | positive",
                "force-membership --data DIR --id 1 --address http://a:1 | may lose acknowledged writes",
            })
    @DisplayName("reports a usage error in one sentence, with exit code 2")
    void reportsUsageErrors(String line, String sentence) {
        int exitCode = execute(line.replace("DIR", directory.resolve("data").toString()));

        assertThat(err.toString()).startsWith("kvstore: ").contains(sentence).hasLineCount(1);
        assertThat(exitCode).isEqualTo(ExitCode.USAGE);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @DisplayName("reports an unreadable file, an invalid key and unreachable servers")
    void reportsFailures() throws Exception {
        URI nobody = LocalCluster.freeAddresses(1).get(0);
        String cluster = " --timeout 100ms --cluster " + nobody;

        assertThat(execute("put" + cluster + " k --file " + directory.resolve("none")))
                .isEqualTo(ExitCode.FAILED);
        assertThat(execute("get" + cluster + " k")).isEqualTo(ExitCode.FAILED);
        assertThat(execute("get" + cluster + " " + "k".repeat(1025))).isEqualTo(ExitCode.USAGE);
        assertThat(execute("status" + cluster)).isEqualTo(ExitCode.FAILED);
        assertThat(err.toString().lines())
                .hasSize(3)
                .anySatisfy(line -> assertThat(line).contains("cannot be read"))
                .anySatisfy(
                        line -> assertThat(line).contains("nothing was done").contains("cannot be reached"))
                .anySatisfy(line -> assertThat(line).contains("1 to 1024 bytes"));
        assertThat(out.toString()).contains("does not answer");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"--listen", "--http"})
    @DisplayName("leaves the data directory unchanged when a port is taken")
    void takenPortChangesNothing(String option) throws Exception {
        try (ServerSocket taken = new ServerSocket(0)) {
            String line =
                    "server --id 1 --listen 127.0.0.1:0 --http 127.0.0.1:0 --data " + directory.resolve("data") + PEERS;

            int exitCode =
                    execute(line.replace(option + " 127.0.0.1:0", option + " 127.0.0.1:" + taken.getLocalPort()));

            assertThat(exitCode).isEqualTo(ExitCode.FAILED);
            assertThat(err.toString())
                    .containsIgnoringCase("cannot listen")
                    .contains("127.0.0.1:" + taken.getLocalPort())
                    .hasLineCount(1);
            assertThat(directory).isEmptyDirectory();
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"100ms, PT0.1S", "1s, PT1S", "1.5s, PT1.5S", "2m, PT2M", "1d, PT24H", "1h30m, PT90M", "PT30S, PT30S"})
    @DisplayName("parses durations")
    void parsesDurations(String text, Duration duration) {
        assertThat(parsed(SERVER + PEERS + " --data d", "--heartbeat", text)).isEqualTo(duration);
        assertThat(parsed(SERVER + PEERS + " --data d", "--apply-window", text)).isEqualTo(duration);
    }

    @Test
    @DisplayName("parses the common spellings of sizes, numbers, addresses and lists")
    void parsesCommonSpellings() {
        String server = SERVER + PEERS + " --data d";

        assertThat(parsed(server, "--snapshot-bytes", "64MiB")).isEqualTo(64L << 20);
        assertThat(parsed(server, "--snapshot-every", "10_000")).isEqualTo(10_000L);
        assertThat(ServerUrls.parseList("a:1, HTTP://b:2/ https://c"))
                .hasToString("[http://a:1, http://b:2, https://c:443]");
        assertThat(Peers.parse("1=a:1, 2 = https://b:2").addresses()).hasToString("{1=http://a:1, 2=https://b:2}");
    }

    private static Object parsed(String line, String option, String text) {
        return KvStoreMain.commandLine()
                .parseArgs((line + " " + option + " " + text).split(" ", -1))
                .subcommand()
                .matchedOption(option)
                .getValue();
    }

    @Test
    @DisplayName("has help for every command")
    void hasHelpForEveryCommand() {
        for (String command : new String[] {
            "server",
            "put",
            "get",
            "delete",
            "cas",
            "status",
            "members",
            "add",
            "remove",
            "promote",
            "demote",
            "replace",
            "readdress",
            "prioritize",
            "transfer",
            "snapshot",
            "force-membership",
            "demo"
        }) {
            assertThat(execute(command + " --help")).isEqualTo(ExitCode.OK);
        }
        assertThat(execute("--help")).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).contains("Usage: kvstore server").contains("Exit codes:");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    @DisplayName("announces the peers' host to clients when the server listens on all interfaces")
    void announcesThePeerHostForAWildcard() {
        Peers peers = Peers.parse("1=http://example.org:7001");

        assertThat(settings(false, peers, "0.0.0.0:7001", "0.0.0.0:8081").clientAddress(8081))
                .hasToString("http://example.org:8081");
        assertThat(settings(false, peers, "0.0.0.0:7001", "[::1]:0").clientAddress(8082))
                .hasToString("http://[::1]:8082");
        assertThat(settings(true, Peers.parse("2=http://b:1"), "example.org:7001", "0.0.0.0:8081")
                        .clientAddress(8081))
                .hasToString("http://example.org:8081");
    }

    @ParameterizedTest(name = "server {0} on {1}, advertising {2}")
    @CsvSource({
        "1, 0.0.0.0:7001, , https://a.test:7001, http://a.test:8081",
        "1, 0.0.0.0:7001, A.test:7001, https://a.test:7001, http://a.test:8081",
        "4, 0.0.0.0:7001, https://127.0.0.4:7004, https://127.0.0.4:7004, http://127.0.0.4:8081",
        "4, [::1]:7004, , http://[::1]:7004, http://[::1]:8081"
    })
    @DisplayName("finds a self-managed server's address, and announces that host to clients")
    void findsASelfManagedAddress(long id, String listen, String advertised, URI forPeers, URI forClients) {
        Peers peers = Peers.parse("1=https://a.test:7001,2=https://b.test:7001,3=https://c.test:7001");

        SelfManaged own = SelfManaged.of(
                id,
                peers,
                Endpoint.parse(listen),
                Optional.ofNullable(advertised).map(Endpoint::parse),
                MembershipPolicy.voters(3));

        assertThat(own.address()).isEqualTo(forPeers);
        assertThat(settings(id, own, peers, listen, "0.0.0.0:8081").clientAddress(8081))
                .isEqualTo(forClients);
    }

    @Test
    @DisplayName("exits with the remedy if the runtime lacks a module")
    void reportsAMissingModule() throws Exception {
        String line = "server --id 1 --listen 127.0.0.1:0 --http 127.0.0.1:0 --peers 1=http://127.0.0.1:1 --data";

        var result = Launcher.java("--limit-modules", "java.se,jdk.httpserver,jdk.unsupported")
                .mainClass(KvStoreMain.class, line.split(" ", -1))
                .with(directory.resolve("data").toString())
                .run(directory);

        assertThat(result.exitedWith(1).err()).contains("jdk/jfr", "--print-module-deps");
    }

    private ServerSettings settings(boolean joins, Peers peers, String listen, String http) {
        return settings(1, joins ? StartMode.Manual.JOIN : StartMode.Manual.BOOTSTRAP, peers, listen, http);
    }

    private ServerSettings settings(long id, StartMode mode, Peers peers, String listen, String http) {
        return new ServerSettings(
                id,
                "c",
                peers,
                new ServerSettings.Startup(mode, /* explicitBootstrap= */ false, /* automaticBootstrap= */ false),
                new ServerSettings.Ports(
                        Endpoint.parse(listen), Endpoint.parse(http), new PeerSecurity(), new ClientSecurity()),
                directory,
                new ServerSettings.Timing(
                        Duration.ofSeconds(1), Duration.ofMillis(100), Duration.ZERO, Optional.empty()),
                new ServerSettings.SnapshotSettings(
                        OptionalLong.of(0), OptionalLong.of(0), OptionalLong.of(0), Optional.empty()),
                new ServerSettings.Serving(false, false, false),
                EventLogConfig.none());
    }

    private int execute(String line) {
        CommandLine commandLine =
                KvStoreMain.commandLine().setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));
        return commandLine.execute(line.isEmpty() ? new String[0] : line.trim().split("\\s+", -1));
    }
}
