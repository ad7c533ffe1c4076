package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParameterException;

final class ArgumentFileTest {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"# cl\u00e9\r\nstatus", "\uFEFF# cl\u00e9\r\nstatus", "\uFEFFstatus", "\uFEFF'status'"})
    void utf8IsExpanded(String start) throws IOException {
        Path file = Files.writeString(directory.resolve("arguments"), start + " --cluster a:1\r\n");

        assertThat(BalsaMain.commandLine().parseArgs("@" + file).expandedArgs())
                .containsExactly("status", "--cluster", "a:1");
    }

    @Test
    void aFileMayBeginWithAnotherButNotWithADirectory() throws IOException {
        Path inner = Files.writeString(directory.resolve("inner"), "\uFEFFstatus --cluster a:1");
        Path outer = Files.writeString(directory.resolve("outer"), "\uFEFF@" + inner);

        assertThat(BalsaMain.commandLine().parseArgs("@" + outer).expandedArgs())
                .containsExactly("status", "--cluster", "a:1");
        assertThatThrownBy(() -> BalsaMain.commandLine().parseArgs("@" + directory))
                .isInstanceOf(ParameterException.class)
                .hasMessageContaining("a directory is not");
    }

    @ParameterizedTest
    @CsvSource({"ISO-8859-1, cl\u00e9", "UTF-16, key", "UTF-16LE, key", "UTF-16BE, key"})
    @Tag("long")
    void anotherEncodingIsRefused(Charset charset, String name) throws IOException {
        Path file =
                Files.writeString(directory.resolve("arguments"), "status --cluster a:1 --token-file " + name, charset);

        assertThatThrownBy(() -> BalsaMain.commandLine().parseArgs("@" + file))
                .isInstanceOf(ParameterException.class)
                .hasMessage(file + ": the file is not UTF-8 text; save it as UTF-8");
    }
}
