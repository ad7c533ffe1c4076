package io.balsa.raft.examples.queue;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A server's properties file, in which {@code {id}} stands for the server's id. It refuses what {@link Properties} would misread. */
final class Settings {

    private static final Logger LOG = LoggerFactory.getLogger(Settings.class);
    private static final Pattern ESCAPE = Pattern.compile("\\\\([\\\\:=#!/ ]|u\\p{XDigit}{4})");
    private static final Pattern STRAY = Pattern.compile(ESCAPE.pattern() + "|\\\\(?!$)");
    private static final Pattern SETTING = Pattern.compile("\\s*[\\w.]+\\s*=.*");
    private static final String MISREAD = "\uFFFF"; // not a character, so no text has it

    private final Properties values = new Properties();
    private final Path file;

    Settings(Path file, long id) throws IOException {
        this.file = file;
        String text = markBackslashes(decode(Files.readAllBytes(file)).lines().toList());
        values.load(new StringReader(text.replace("{id}", Long.toString(id))));
        for (String name : values.stringPropertyNames()) {
            checkThat(!name.contains(MISREAD), "the name " + name.replace(MISREAD, "\\") + " has a backslash");
        }
    }

    String text(String name) {
        String value = values.getProperty(name, "").strip();
        checkThat(!value.isEmpty(), "the properties file lacks " + name);
        checkThat(!value.contains(MISREAD), name + " has a single backslash; write / or \\\\ in a path");
        checkThat(!value.contains("\uFFFD"), name + " is not in UTF-8; save the file as UTF-8");
        checkThat(!value.matches("([\"']).*\\1"), name + " is in quotes; remove them");
        if (value.matches(".*\\s#.*")) {
            LOG.warn("{}: {} is \"{}\"; a comment needs a line of its own", file, name, value);
        }
        return value;
    }

    Path path(String name) {
        return Path.of(text(name));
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

    /** Windows writes a byte order mark, or UTF-16. A malformed byte becomes U+FFFD, so a comment may be in any encoding. */
    private String decode(byte[] bytes) {
        checkThat(bytes.length >= 2, "the file is empty");
        checkThat(bytes[0] != 0 && bytes[1] != 0, "the file is not in UTF-8; save it as UTF-8");
        boolean isUtf16 = bytes[0] == (byte) 0xFF || bytes[0] == (byte) 0xFE;
        return new String(bytes, isUtf16 ? UTF_16 : UTF_8).replace("\uFEFF", "");
    }

    /**
     * {@link Properties} would read {@code queue\data} as {@code queuedata}. Such a backslash becomes {@link #MISREAD}, which matters only
     * if the server reads that setting.
     */
    private String markBackslashes(List<String> lines) {
        StringBuilder marked = new StringBuilder();
        String first = ""; // of the lines that make up one setting
        boolean continues = false;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            first = continues ? first : line;
            continues = ESCAPE.matcher(line).replaceAll("").endsWith("\\") && !isComment(line);
            checkThat(
                    !continues || i + 1 == lines.size() || !standsAlone(lines.get(i + 1), first),
                    "line " + (i + 1) + " ends with a backslash; remove it, or indent the line that continues it");
            marked.append(STRAY.matcher(line).replaceAll(match -> match.group(1) == null ? MISREAD : "$0"))
                    .append('\n');
        }
        return marked.toString();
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
