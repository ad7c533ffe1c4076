package io.balsa.raft.examples;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A documentation page, whose code samples must match the compiled sources. */
public final class Page {

    private static final Pattern CODE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    private final String text;

    private Page(String text) {
        this.text = text;
    }

    /** Reads a file in {@code docs}. */
    public static Page read(String name) {
        return new Page(read(Path.of("..", "docs", name)));
    }

    /** Returns the text above a heading, which must exist. */
    public Page before(String heading) {
        return new Page(text.substring(0, text.indexOf("\n" + heading + "\n")));
    }

    /** Returns the page's Java blocks in order, each normalized by {@link #words}. */
    public List<String> code() {
        return CODE.matcher(text)
                .results()
                .map(MatchResult::group)
                .map(Page::unfenced)
                .toList();
    }

    /** Returns the page's blocks in this language, as they are written. */
    public List<String> blocks(String language) {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(text)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Returns the one Java block that contains this text. */
    public String program(String text) {
        List<String> found =
                blocks("java").stream().filter(block -> block.contains(text)).toList();
        if (found.size() != 1) {
            throw new AssertionError(found.size() + " blocks contain " + text);
        }
        return found.getFirst();
    }

    private static String unfenced(String block) {
        return words(block.substring("```java".length(), block.length() - "```".length()));
    }

    /** Returns the source of a class in or below this package; {@code tree} is "main" or "test". */
    public static String source(String tree, String file) {
        return read(
                Path.of("src", tree, "java", "io", "balsa", "raft", "examples").resolve(file));
    }

    /** Removes the package declaration and all whitespace, so that formatting does not affect a comparison. */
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
