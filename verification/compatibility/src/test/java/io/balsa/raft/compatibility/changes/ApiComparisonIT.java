package io.balsa.raft.compatibility.changes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("compatibility")
@DisplayName("ApiComparisonIT: Given two versions of a small library, the gate")
class ApiComparisonIT {

    @TempDir
    private Path directory;

    @Test
    @DisplayName("reports each break in what the user docs show or reach, and nothing else")
    void reportsDocumentedBreaks() throws Exception {
        Libraries release = library(
                "release",
                "exports io.balsa.a; exports io.balsa.b;",
                Map.of(
                        "a.Node",
                                "class Node { public Node(int id) {} public java.util.List<Report> reports() { return null; } public void gone() {} }",
                        "a.Report", "class Report { public int size; public Cause cause; }",
                        "a.Cause", "sealed interface Cause { record Disk(int free) implements Cause {} }",
                        "a.Machine", "interface Machine {}",
                        "a.Deleted", "class Deleted {}",
                        "a.Prose", "class Prose {}",
                        "a.Internal", "class Internal { public void gone() {} }",
                        "b.Hidden", "class Hidden {}"));
        Libraries current = library(
                "current",
                "exports io.balsa.a;",
                Map.of(
                        "a.Node",
                                "class Node { public java.util.List<Report> reports() { return null; } public void added() {} }",
                        "a.Report", "final class Report { public long size; public Cause cause; }",
                        "a.Cause", "sealed interface Cause { record Disk(int free) implements Cause {} }",
                        "a.Machine", "interface Machine { void required(); }",
                        "a.Internal", "class Internal {}",
                        "b.Hidden", "class Hidden {}"));
        write("README.md", "Prose about `Node`.");
        for (String page : List.of("SECURITY", "docs/index", "docs/start/a", "docs/operating/a", "docs/reference/a")) {
            write(page + ".md", "");
        }
        write("docs/guides/a.md", "```java\nnew Deleted(new Hidden());\n```\nMore Prose.");
        write("docs/internals/a.md", "`Internal`");
        write("raft-examples/src/main/java/Example.java", "import io.balsa.a.Machine;\n// Prose");

        Set<String> documented = release.documentedTypes(new UserDocs(directory));
        Set<Difference> differences = new ApiComparison(release, current).differencesIn(documented, directory);

        assertThat(documented).contains("io.balsa.a.Cause$Disk");
        assertThat(differences)
                .containsExactlyInAnyOrder(
                        new Difference("Node", "new"),
                        new Difference("Node", "gone"),
                        new Difference("Report", "size"),
                        new Difference("Report", "CLASS_NOW_NOT_EXTENDABLE"),
                        new Difference("Machine", "required"),
                        Difference.ofAll("Deleted"),
                        Difference.ofAll("Hidden"));
    }

    private Libraries library(String name, String exports, Map<String, String> types) throws IOException {
        String classes = directory.resolve(name + "/classes").toString();
        List<String> arguments = new ArrayList<>(List.of("-d", classes));
        arguments.add(write(name + "/module-info.java", "module io.balsa { " + exports + " }"));
        for (Map.Entry<String, String> type : types.entrySet()) {
            String[] parts = type.getKey().split("\\.", -1);
            arguments.add(write(
                    name + "/" + parts[1] + ".java", "package io.balsa." + parts[0] + "; public " + type.getValue()));
        }
        run("javac", arguments);
        Path jar = directory.resolve(name + ".jar");
        run("jar", List.of("--create", "--file", jar.toString(), "-C", classes, "."));
        return new Libraries(List.of(jar), List.of(jar));
    }

    private String write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text).toString();
    }

    private static void run(String tool, List<String> arguments) {
        assertThat(ToolProvider.findFirst(tool)
                        .orElseThrow()
                        .run(System.out, System.err, arguments.toArray(String[]::new)))
                .as("the exit code of %s", tool)
                .isZero();
    }
}
