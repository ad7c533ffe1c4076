package io.balsa.raft.remote;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.balsa.raft.fixtures.BundledTerms;
import io.balsa.raft.fixtures.CapturedLog;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.fixtures.Launcher;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.transport.http.tls.TestCertificate;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Document;

@DisplayName("PackagedJarIT: The published raft-remote")
class PackagedJarIT {

    private static final String PROGRAM = """
            import io.balsa.raft.*;
            import io.balsa.raft.remote.*;
            import io.balsa.raft.storage.MemoryStorage;
            import io.balsa.raft.transport.LocalNetwork;
            import io.balsa.raft.transport.http.Tls;
            import java.nio.file.Path;

            public class Program {
                public static void main(String[] args) throws Exception {
                    Tls tls = Tls.pem(Path.of(args[0]), Path.of(args[1]), Path.of(args[0]));
                    try (LocalNetwork network = new LocalNetwork(1);
                            RaftNode node = RaftNode.builder().cluster("c").id(1).member(1, "1")
                                    .stateMachine(command -> new byte[] {42})
                                    .storage(new MemoryStorage()).transport(network.transport()).build();
                            RaftEndpoint endpoint = RaftEndpoint.builder(node).tls(tls).start();
                            RaftClient client = RaftClient.builder().cluster("c").tls(tls)
                                    .seeds(endpoint.uri().toString()).build()) {
                        node.start();
                        byte result = client.group(0).propose(new byte[1]).join().result()[0];
                        System.out.println(RaftClient.class.getModule() + " returned " + result);
                    }
                }
            }
            """;

    @Test
    @DisplayName("has classes and services only in its own packages, and carries Jetty's licence")
    void containsOnlyRelocatedClasses() throws Exception {
        Path file = jarFile();

        List<String> names;
        try (JarFile jar = new JarFile(file.toFile())) {
            names = jar.stream()
                    .filter(entry -> !entry.isDirectory())
                    .map(JarEntry::getName)
                    .toList();
        }

        assertThat(names)
                .contains(
                        "io/balsa/raft/remote/shaded/jetty/server/Server.class",
                        "META-INF/licenses/jetty/LICENSE",
                        "META-INF/licenses/jetty/NOTICE")
                .allMatch(
                        name -> name.matches(
                                "io/balsa/raft/remote/.*|module-info.class"
                                        + "|META-INF/(MANIFEST.MF|LICENSE|balsa/raft-remote/release.properties|licenses/.*|maven/.*|services/io.balsa.raft.remote.*)"));
        assertThat(BundledTerms.problemsOf(file)).isEmpty();
    }

    private static Path jarFile() throws Exception {
        return Path.of(RaftClient.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
    }

    @Test
    @DisplayName("logs neither tokens nor commands at any level")
    void logsNoSecrets() throws Exception {
        String token = "0123456789abcdef";
        AccessControl access = AccessControl.builder()
                .token("app", token, Set.of(Right.READ, Right.WRITE))
                .build();
        try (CapturedLog log = new CapturedLog(Level.TRACE);
                Nodes nodes = new Nodes("c");
                RaftEndpoint endpoint = RaftEndpoint.builder(nodes.start(nodes.builder(1, 1)))
                        .access(access)
                        .start();
                RaftClient client = RaftClient.builder()
                        .cluster("c")
                        .seeds(endpoint.uri().toString())
                        .token(token)
                        .build()) {

            client.group(0).propose("hunter2".getBytes(UTF_8)).join();

            assertThat(log.containing("Started"))
                    .as("Jetty's INFO")
                    .isNotEmpty()
                    .allMatch(line -> line.startsWith("DEBUG"));
            assertThat(log.containing(token)).isEmpty();
            assertThat(log.containing("hunter2")).isEmpty();
        }
    }

    @Test
    @DisplayName("reports its start at INFO in its own words, and not in Jetty's")
    void logsNothingOfJettyAtInfo() throws Exception {
        try (CapturedLog log = new CapturedLog(Level.INFO);
                Nodes nodes = new Nodes("c")) {
            try (RaftEndpoint endpoint = RaftEndpoint.builder(nodes.start(nodes.builder(1, 1)))
                            .start();
                    RaftClient client = RaftClient.builder()
                            .cluster("c")
                            .seeds(endpoint.uri().toString())
                            .build()) {
                client.group(0).propose(new byte[1]).join();
            }

            assertThat(log.containing("serves clients at")).hasSize(1);
            assertThat(log.containing(""))
                    .noneMatch(line -> line.matches("(?s).*(jetty-|Started|Stopped|Connector).*"));
        }
    }

    @Test
    @DisplayName("has a Jetty that uses only the logging methods that Loggers filters")
    void jettyCannotBypassTheFilter() throws Exception {
        try (JarFile jar = new JarFile(jarFile().toFile())) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().matches(".*/shaded/.*\\.class")) {
                    assertThat(new String(jar.getInputStream(entry).readAllBytes(), ISO_8859_1))
                            .as(entry.getName())
                            .doesNotContain(
                                    "org/slf4j/LoggerFactory",
                                    "org/slf4j/Marker",
                                    "org/slf4j/spi/",
                                    "org/slf4j/event/");
                }
            }
        }
    }

    @Test
    @DisplayName("gives its users no dependency but Balsa and Jackson")
    void publishesNoJetty() throws Exception {
        Document pom =
                DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(new File("dependency-reduced-pom.xml"));

        String other = XPathFactory.newInstance()
                .newXPath()
                .evaluate(
                        "/project/dependencies/dependency[scope != 'test' and scope != 'provided'"
                                + " and groupId != 'io.balsa' and groupId != 'tools.jackson.core']/artifactId",
                        pom);

        assertThat(other).isEmpty();
    }

    @Test
    @Tag("long")
    @DisplayName("serves a command over TLS on the module path, without Jetty's jars")
    void runsOnTheModulePath(@TempDir Path directory) throws Exception {
        TestCertificate certificate = TestCertificate.create(directory, "server");
        String modules = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> new File(entry)
                        .getName()
                        .matches("(raft-(core|transport-http|remote)|jackson|slf4j-api)-.*\\.jar"))
                .collect(joining(File.pathSeparator));
        Path program = Files.writeString(directory.resolve("Program.java"), PROGRAM);

        ChildProcess.Result result = Launcher.java("--module-path=" + modules, "--add-modules=io.balsa.raft.remote")
                .with(
                        program.toString(),
                        certificate.certificate().toString(),
                        certificate.key().toString())
                .run(directory);

        assertThat(result.both()).contains("module io.balsa.raft.remote returned 42");
    }
}
