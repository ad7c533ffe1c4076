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

    /** The part above a second-level heading. */
    public Page before(String heading) {
        return new Page(text.substring(0, text.indexOf("\n## " + heading + "\n")));
    }

    /** The part from a second-level heading to the end. */
    public Page from(String heading) {
        return new Page(text.substring(before(heading).text.length()));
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

    /** What stands between two marks in a source. */
    public static String between(String source, String begin, String end) {
        int from = source.indexOf(begin) + begin.length();
        return source.substring(from, source.indexOf(end, from));
    }

    /** Code without its package, its marks for pages, and the way it is folded. */
    public static String words(String code) {
        return code.replaceAll("(?m)^package .*;$|^ *// recipes: .*$", "").replaceAll("\\s+", "");
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
