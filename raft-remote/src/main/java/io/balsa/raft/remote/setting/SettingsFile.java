package io.balsa.raft.remote.setting;

import io.balsa.raft.transport.http.credential.CredentialFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a server's properties file, and refuses a line that {@link Properties} would read as something that was hardly meant. */
public final class SettingsFile {

    private static final Pattern ESCAPE = Pattern.compile("\\\\([\\p{Punct} ]|u\\p{XDigit}{4})");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}]*)}");

    private SettingsFile() {}

    /**
     * Returns the values by key, with each <code>${NAME}</code> replaced.
     *
     * @param sections the builders whose settings may be named, by the start of their keys
     * @throws IllegalArgumentException with the file and the line
     */
    public static Map<String, String> read(
            Path file, Map<String, Object> sections, Function<String, @Nullable String> environment)
            throws IOException {
        List<String> lines =
                CredentialFile.text(file, CredentialFile.read(file)).lines().toList();
        Map<String, String> values = new LinkedHashMap<>();
        Set<String> spellings = new HashSet<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (line.isEmpty() || line.startsWith("#") || line.startsWith("!")) {
                continue;
            }
            try {
                refuseIf(
                        ESCAPE.matcher(line).replaceAll("").contains("\\"),
                        line.split("[=:\\s]", 2)[0],
                        "has a single backslash; write / or \\\\");
                Properties one = new Properties();
                one.load(new StringReader(line));
                String key = one.stringPropertyNames().iterator().next();
                String written = one.getProperty(key);
                String value = expand(key, written, environment);
                if (!key.startsWith("app.")) {
                    requireKnown(key, sections);
                    refuseIf(value.isBlank(), key, "is empty");
                    refuseIf(!spellings.add(key.replaceAll("[-_.]", "").toLowerCase(Locale.ROOT)), key, "is set twice");
                    refuseIf(
                            written.matches(".*(?<![$])\\{(?!id}).*"),
                            key,
                            "has braces, but only {id} and ${NAME} are replaced");
                    refuseIf(written.matches("[\"'].*[\"']"), key, "is in quotes; remove them");
                    refuseIf(written.matches("(.*\\s)?#.*"), key, "ends with a comment, which needs a line of its own");
                }
                refuseIf(values.put(key, value) != null, key, "is set twice");
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(file + ", line " + (i + 1) + ": " + e.getMessage(), e);
            }
        }
        return values;
    }

    private static void requireKnown(String key, Map<String, Object> sections) {
        String id = key.matches(".*\\.\\d+") ? key.substring(key.lastIndexOf('.')) : ".1";
        List<String> valid = new ArrayList<>();
        NodeSettings.KEYS.forEach(name -> valid.add(Settings.PREFIX + name.replace(".1", id)));
        for (Map.Entry<String, Object> section : sections.entrySet()) {
            String start = Settings.PREFIX + section.getKey() + ".";
            if (key.startsWith(start)
                    && BuilderSetting.find(section.getValue(), key.substring(start.length()))
                            .isPresent()) {
                return;
            }
            BuilderSetting.names(section.getValue()).forEach(name -> valid.add(start + name));
        }
        if (!valid.contains(key)) {
            throw new IllegalArgumentException(Settings.unknown(key, valid) + ", and your own keys begin with app.");
        }
    }

    private static String expand(String key, String value, Function<String, @Nullable String> environment) {
        return VARIABLE.matcher(value).replaceAll(variable -> {
            String text = environment.apply(variable.group(1));
            if (text == null) {
                throw new IllegalArgumentException(
                        key + " needs the environment variable " + variable.group(1) + ", which is not set");
            }
            return Matcher.quoteReplacement(text);
        });
    }

    private static void refuseIf(boolean isMistake, String key, String problem) {
        if (isMistake) {
            throw new IllegalArgumentException(key + " " + problem);
        }
    }
}
