package io.balsa.raft.cli.doctor;

import static io.balsa.raft.fixtures.GeneratedTable.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftHealth;
import io.balsa.raft.cli.doctor.Doctor.Finding;
import io.balsa.raft.fixtures.GeneratedTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;

/** Derives the page's tables from the code. A rewrite keeps each problem's explanation, which is written on the page. */
@DisplayName("HealthPageTest: docs/operating/troubleshooting.md")
class HealthPageTest {

    private static final Path PAGE = Path.of("..", "docs", "operating", "troubleshooting.md");

    @Test
    @DisplayName("explains every kind of problem")
    void explainsEveryKind() throws IOException {
        GeneratedTable table = new GeneratedTable(PAGE, "## Problems");
        List<String> written = table.rows();

        List<String> rows = Stream.of(RaftHealth.Kind.values())
                .map(kind -> rowOf("`" + kind + "`", written))
                .sorted()
                .toList();

        table.assertRows(rows);
        assertThat(rows).as("each problem needs an explanation").noneMatch(line -> line.endsWith(row("")));
    }

    @Test
    @DisplayName("lists every exit code in the help of doctor, with its findings")
    void listsEveryExitCode() throws IOException {
        String[] help = DoctorCommand.class.getAnnotation(Command.class).exitCodeList();

        List<String> rows = Stream.of(help)
                .map(line -> line.replaceAll("--[a-z-]+", "`$0`").split(":", 2))
                .map(parts -> row(parts[0], findingsWith(Integer.parseInt(parts[0])), parts[1]))
                .toList();

        new GeneratedTable(PAGE, "## Exit codes of `doctor`").assertRows(rows);
    }

    private static String rowOf(String kind, List<String> written) {
        return written.stream()
                .filter(line -> line.startsWith(row(kind)))
                .findFirst()
                .orElseGet(() -> row(kind, ""));
    }

    private static String findingsWith(int exitCode) {
        return Stream.of(Finding.values())
                .filter(finding -> finding.exitCode() == exitCode)
                .map(finding -> "`" + finding + "`")
                .collect(Collectors.joining(", "));
    }
}
