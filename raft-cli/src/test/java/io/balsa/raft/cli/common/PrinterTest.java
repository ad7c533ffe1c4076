package io.balsa.raft.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Help.Ansi;

final class PrinterTest {

    private static final String STORED = "\033[2J\t\n@|red x|@";
    private static final String ESCAPED = "\\x1b[2J\\t\\n@|red x|@";

    private final StringWriter text = new StringWriter();
    private final Printer out = new Printer(new PrintWriter(text, true));

    @Test
    void storedTextCannotControlTheTerminalOrAddALineOrAColumn() {
        out.println(STORED);
        out.printRow(STORED, 1);
        out.printJson(List.of("\177\n"));

        assertThat(text.toString().lines()).containsExactly(ESCAPED, ESCAPED + "\t1", "[\"\\u007f\\n\"]");
    }

    @Test
    void everyPartOfAColouredLineIsEscaped() {
        out.println(STORED, Ansi.Style.fg_green, STORED, STORED);

        assertThat(text.toString().replaceAll("\\e\\[(32|0)m", "").lines()).containsExactly(ESCAPED.repeat(3));
    }
}
