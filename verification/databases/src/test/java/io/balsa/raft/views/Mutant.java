package io.balsa.raft.views;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.ToolProvider;

/** A patch that adds a bug to one source file. Line numbers are ignored, so each hunk must match exactly one place. */
record Mutant(Path patch) {

    String header(String name) throws IOException {
        return lineAfter("# " + name + ": ");
    }

    Path source() throws IOException {
        return Path.of("../..", lineAfter("+++ b/"));
    }

    private String lineAfter(String prefix) throws IOException {
        return Files.readAllLines(patch).stream()
                .filter(line -> line.startsWith(prefix))
                .findFirst()
                .orElseThrow()
                .substring(prefix.length());
    }

    String patchedSource() throws IOException {
        String text = String.join("\n", Files.readAllLines(source()));
        String[] hunks = Files.readString(patch).split("(?m)^@@.*\\R", -1);
        for (int i = 1; i < hunks.length; i++) {
            String[] around = text.split(Pattern.quote(without('+', hunks[i])), -1);
            assertThat(around.length - 1)
                    .as("matches of hunk %d of %s", i, patch)
                    .isOne();
            text = String.join(without('-', hunks[i]), around);
        }
        return text + "\n";
    }

    private static String without(char sign, String hunk) {
        return hunk.lines()
                .filter(line -> line.isEmpty() || line.charAt(0) != sign)
                .map(line -> line.isEmpty() ? line : line.substring(1))
                .collect(Collectors.joining("\n"));
    }

    void compileInto(Path classes) throws IOException {
        Path file = Files.writeString(classes.resolve(source().getFileName()), patchedSource());
        String classPath = System.getProperty("java.class.path");
        String[] arguments = {
            "-proc:none", "-encoding", "UTF-8", "-cp", classPath, "-d", classes.toString(), file.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .as("javac's exit code")
                .isZero();
    }

    @Override
    public String toString() {
        return patch.getFileName().toString();
    }
}
