package io.balsa.raft.examples;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A page of the documentation, whose code has to be what the build compiles. */
public final class Page {

    private static final Pattern CODE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    private final String text;

    private Page(String text) {
        this.text = text;
    }

    /** A file in {@code docs}. */
    public static Page read(String name) {
        return new Page(read(Path.of("..", "docs", name)));
    }

    /** Its blocks of Java, in their order, each as {@link #words}. */
    public List<String> code() {
        return CODE.matcher(text)
                .results()
                .map(MatchResult::group)
                .map(Page::unfenced)
                .toList();
    }

    private static String unfenced(String block) {
        return words(block.substring("```java".length(), block.length() - "```".length()));
    }

    /** The source of a class in or below this package; {@code tree} is "main" or "test". */
    public static String source(String tree, String file) {
        return read(
                Path.of("src", tree, "java", "io", "balsa", "raft", "examples").resolve(file));
    }

    /** Code without its package and the way it is folded. */
    public static String words(String code) {
        return code.replaceAll("(?m)^package .*;$", "").replaceAll("\\s+", "");
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
