package io.balsa.raft.examples.queue;

import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server's properties file, in which {@code {id}} stands for the server's id. Values mean what {@link Properties} reads, and this class
 * names the likely mistakes (ADR 200).
 *
 * <p>Save the file as UTF-8. Write a Windows path without quotes, and with slashes or doubled backslashes.
 */
final class Settings {

    private static final Logger LOG = LoggerFactory.getLogger(Settings.class);
    private static final Pattern ESCAPE = Pattern.compile("\\\\([\\p{Punct}\\s]|u\\p{XDigit}{4})");
    private static final Pattern STRAY = Pattern.compile(ESCAPE.pattern() + "|\\\\(u|(?!$))");
    private static final Pattern SETTING = Pattern.compile("\\s*[\\w.]+\\s*=.*");
    private static final Pattern QUOTED = Pattern.compile("([\"']).*\\1");
    private static final String NOT_UTF_8 = "the file is not UTF-8 text; save it as UTF-8";
    private static final String DOUBTFUL = "\uFFFF"; // not a character, so no text has it

    private final Properties values = new Properties();
    private final Path file;

    Settings(Path file, long id) throws IOException {
        this.file = file;
        String text = read().replace("{id}", Long.toString(id));
        values.load(new StringReader(markBackslashes(text.lines().toList())));
    }

    String text(String name) {
        String value = value(name);
        doubtAbout(name).ifPresent(doubt -> LOG.warn("{}: {}. It is read as {}", file, doubt, value));
        return value;
    }

    /** A path that looks like a mistake is accepted only if it exists, because a server may already keep its data there. */
    Path path(String name) {
        String value = value(name);
        doubtAbout(name).ifPresent(doubt -> {
            checkThat(new File(value).exists(), doubt);
            LOG.warn("{}: {}. It is read as {}, which exists", file, doubt, value);
        });
        return Path.of(value);
    }

    private String value(String name) {
        String value = values.getProperty(name, "").replace(DOUBTFUL, "").strip();
        checkThat(!value.isEmpty(), "the properties file lacks " + name);
        if (value.matches(".*\\s#.*")) {
            LOG.warn("{}: {} is \"{}\"; a comment needs a line of its own", file, name, value);
        }
        return value;
    }

    private Optional<String> doubtAbout(String name) {
        String marked = values.getProperty(name, "").strip();
        if (marked.contains(DOUBTFUL)) {
            return Optional.of(name + " has a single backslash; write / or \\\\ in a path");
        }
        return QUOTED.matcher(marked).matches() ? Optional.of(name + " is in quotes; remove them") : Optional.empty();
    }

    /** The addresses of the initial voters, by id. */
    Map<Long, String> members() {
        Map<Long, String> members = new TreeMap<>();
        for (String name : values.stringPropertyNames()) {
            if (name.startsWith("member.")) {
                checkThat(name.matches("member\\.\\d+"), name + " must end with a server's id, as in member.1");
                members.put(Long.parseLong(name.substring("member.".length())), text(name));
            }
        }
        return members;
    }

    private String read() throws IOException {
        String text;
        try {
            text = Files.readString(file).replace("\uFEFF", "");
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(file + ": " + NOT_UTF_8, e);
        }
        checkThat(!text.contains("\0"), NOT_UTF_8); // UTF-16 without a byte order mark
        checkThat(!text.isBlank(), "the file is empty");
        return text;
    }

    /**
     * {@link Properties} reads {@code queue\data} as {@code queuedata}. This method puts {@link #DOUBTFUL} before such a backslash, and before
     * one that swallows the next line. A backslash before punctuation, as in {@code 127\.0\.0\.1}, is an ordinary escape.
     */
    private String markBackslashes(List<String> lines) {
        StringBuilder marked = new StringBuilder();
        String first = ""; // of the lines that make up one setting
        boolean continues = false;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            first = continues ? first : line;
            continues = ESCAPE.matcher(line).replaceAll("").endsWith("\\") && !isComment(line);
            marked.append(STRAY.matcher(line).replaceAll(Settings::marked));
            if (continues && i + 1 < lines.size() && standsAlone(lines.get(i + 1), first)) {
                LOG.warn("{}: line {} ends with a backslash, so the next line is part of its value", file, i + 1);
                marked.insert(marked.length() - 1, DOUBTFUL);
            }
            marked.append('\n');
        }
        return marked.toString();
    }

    /** Drops the backslash of a malformed Unicode escape, at which {@link Properties} would refuse the whole file. */
    private static String marked(MatchResult backslash) {
        if (backslash.group(1) != null) {
            return "$0";
        }
        return DOUBTFUL + (backslash.group(2).isEmpty() ? "$0" : "$2");
    }

    /** Whether a line is a comment or a setting, which a path that ends with a backslash would swallow. */
    private static boolean standsAlone(String line, String first) {
        return isComment(line) || (SETTING.matcher(line).matches() && indentOf(line) <= indentOf(first));
    }

    private static boolean isComment(String line) {
        return line.matches("\\s*[#!].*");
    }

    private static int indentOf(String line) {
        return line.length() - line.stripLeading().length();
    }

    private void checkThat(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(file + ": " + problem);
        }
    }
}
