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
    private static final Pattern NO_CONTINUATION = Pattern.compile("([#!].*|[\\w.]+\\s*=.*)?");

    private final Properties values = new Properties();
    private final Path file;

    Settings(Path file, long id) throws IOException {
        this.file = file;
        String text = decode(Files.readAllBytes(file));
        checkBackslashes(text.lines().map(String::stripLeading).toList());
        values.load(new StringReader(text.replace("{id}", Long.toString(id))));
    }

    String text(String name) {
        String value = values.getProperty(name, "").strip();
        checkThat(!value.isEmpty(), "the properties file lacks " + name);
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

    /** {@link Properties} would read {@code queue\data} as {@code queuedata}, and join {@code data\} with the next line. */
    private void checkBackslashes(List<String> lines) {
        for (int i = 0; i < lines.size(); i++) {
            String rest = ESCAPE.matcher(lines.get(i)).replaceAll("");
            boolean isComment = lines.get(i).startsWith("#") || lines.get(i).startsWith("!");
            boolean continues = rest.indexOf('\\') == rest.length() - 1
                    && i + 1 < lines.size()
                    && !NO_CONTINUATION.matcher(lines.get(i + 1)).matches();
            checkThat(
                    isComment || continues || !rest.contains("\\"),
                    "line " + (i + 1) + " has a single backslash; write / or \\\\ in a path: " + lines.get(i));
        }
    }

    private void checkThat(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(file + ": " + problem);
        }
    }
}
