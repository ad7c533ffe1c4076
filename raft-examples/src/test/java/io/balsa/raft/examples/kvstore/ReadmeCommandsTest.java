package io.balsa.raft.examples.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.examples.kvstore.http.Route;
import io.balsa.raft.remote.admin.AdminApi;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("ReadmeCommandsTest: The commands in the README and the docs")
@Tag("long")
class ReadmeCommandsTest {

    private static final Path ROOT = Path.of("..");
    private static final String JAR = "java -jar raft-examples/target/kvstore.jar ";
    private static final String BALSA = "balsa ";
    private static final Pattern METHOD = Pattern.compile(" -X ([A-Z]+) ");
    private static final Pattern ADDRESS = Pattern.compile("https?://127\\.0\\.0\\.1:800\\d(/[^ ']*)");

    /** The required options that stand in for the ellipsis at the end of a command. */
    private static final Map<String, String> REST = Map.of(
            "--id", "1", "--listen", "a:1", "--http", "a:2", "--peers", "1=http://a:1,2=http://b:1", "--data", "data");

    @Test
    @DisplayName("are valid commands of kvstore.jar and balsa.jar")
    void commandsParse() throws IOException {
        List<String> commands = linesThatBeginWith(JAR);
        commands.addAll(linesThatBeginWith(BALSA));

        assertThat(commands).hasSizeGreaterThan(30);
        for (String command : commands) {
            String line = command.substring(command.startsWith(JAR) ? JAR.length() : BALSA.length())
                    .replaceFirst(" +# .*", "") // the shell's comment
                    .replace("$PEERS", "1=http://a:1,2=http://b:1")
                    .replace("$CLUSTER", "http://a:1,http://b:1")
                    .replace("'good morning'", "morning")
                    .replace("'good night'", "night");
            (command.startsWith(JAR) ? KvStoreMain.commandLine() : BalsaMain.commandLine())
                    .parseArgs(whole(line).split(" +")); // throws if the command is invalid
        }
    }

    private static String whole(String line) {
        if (!line.endsWith("…")) {
            return line;
        }
        StringBuilder whole = new StringBuilder(line.replace("…", ""));
        REST.forEach((option, value) -> whole.append(line.contains(option + " ") ? "" : " " + option + " " + value));
        return whole.toString();
    }

    @Test
    @DisplayName("use only HTTP routes that the server has")
    void requestsUseExistingRoutes() throws Exception {
        List<String> requests = linesThatBeginWith("curl ");

        assertThat(requests).hasSizeGreaterThan(8);
        for (String request : requests) {
            Matcher method = METHOD.matcher(request);
            String verb = method.find() ? method.group(1) : "GET";
            Matcher address = ADDRESS.matcher(request);
            assertThat(address.find()).as(request).isTrue();
            URI target = URI.create(address.group(1));
            boolean known = AdminApi.supports(verb, Route.pathOf(target))
                    || Route.of(target).knows(verb);
            assertThat(known).as(request).isTrue();
        }
    }

    /** Searches all pages. Lines inside a list are indented. */
    private static List<String> linesThatBeginWith(String words) throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            List<Path> pages = Stream.concat(
                            Stream.of(ROOT.resolve("README.md"), ROOT.resolve("raft-examples/README.md")), docs)
                    .filter(page -> page.toString().endsWith(".md"))
                    .sorted()
                    .toList();
            for (Path page : pages) {
                Files.readAllLines(page).stream()
                        .map(String::strip)
                        .filter(line -> line.startsWith(words))
                        .forEach(lines::add);
            }
        }
        return lines;
    }
}
