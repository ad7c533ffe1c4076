package io.balsa.raft.remote.setting;

import io.balsa.raft.text.Numbers;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The text of the {@code balsa.*} keys. Its methods take a key without that prefix, and name the whole key in an
 * {@link IllegalArgumentException}.
 *
 * @param values by whole key. Of several spellings of a builder's setting, the first counts
 */
public record Settings(Map<String, String> values) {

    public static final String PREFIX = "balsa.";

    public <T> Optional<T> find(String key, Function<String, T> parser) {
        try {
            return Optional.ofNullable(values.get(PREFIX + key)).map(parser);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(PREFIX + key + " is invalid: " + e.getMessage(), e);
        }
    }

    public <T> T require(String key, Function<String, T> parser) {
        return find(key, text -> text.isBlank() ? null : parser.apply(text))
                .orElseThrow(() -> new IllegalArgumentException(PREFIX + key + " is not set"));
    }

    public Optional<String> text(String key) {
        return find(key, text -> text);
    }

    public Optional<Boolean> flag(String key) {
        return find(key, BuilderSetting::parseSwitch);
    }

    public boolean isOn(String key) {
        return flag(key).orElse(false);
    }

    /** The values below a key, by the rest of their keys. */
    public Map<String, String> section(String key) {
        String start = PREFIX + key + ".";
        Map<String, String> section = new LinkedHashMap<>();
        values.forEach((name, value) -> {
            if (name.startsWith(start)) {
                section.put(name.substring(start.length()), value);
            }
        });
        return section;
    }

    /** Passes on each value of a section whose keys end with a node's id. */
    public void forEachId(String key, BiConsumer<Long, String> action) {
        section(key)
                .forEach((id, _) -> find(key + "." + id, text -> {
                    action.accept(Numbers.parseLong(id), text);
                    return text;
                }));
    }

    /** Calls the builder's methods that a section names, so that no setting or default is repeated here. */
    public <B> B applyTo(B builder, String key) {
        String start = PREFIX + key + ".";
        Set<BuilderSetting> applied = new HashSet<>();
        section(key).forEach((name, _) -> {
            BuilderSetting setting = BuilderSetting.find(builder, name)
                    .orElseThrow(() -> unknownIn(start, name, BuilderSetting.names(builder)));
            if (applied.add(setting)) {
                require(key + "." + name, text -> {
                    setting.set(builder, text);
                    return text;
                });
            }
        });
        return builder;
    }

    private static IllegalArgumentException unknownIn(String start, String name, Collection<String> names) {
        String message = unknown(start + name, names.stream().map(start::concat).toList());
        return new IllegalArgumentException(message + ". In its section, use one of " + names);
    }

    /** The message for an unknown key. A key that lacks only its first words is nearest to the one that has them. */
    static String unknown(String key, Collection<String> valid) {
        String nearest = valid.stream()
                .min(Comparator.comparingInt(
                        candidate -> candidate.endsWith("." + key) ? 0 : editDistance(key, candidate)))
                .orElseThrow();
        return key + " is unknown; the nearest valid key is " + nearest;
    }

    private static int editDistance(String from, String to) {
        int[] row = IntStream.rangeClosed(0, to.length()).toArray();
        for (int at = 0; at < from.length(); at++) {
            int diagonal = row[0]++;
            for (int i = 1; i < row.length; i++) {
                int replaced = diagonal + (from.charAt(at) == to.charAt(i - 1) ? 0 : 1);
                diagonal = row[i];
                row[i] = Math.min(replaced, Math.min(row[i], row[i - 1]) + 1);
            }
        }
        return row[to.length()];
    }
}
