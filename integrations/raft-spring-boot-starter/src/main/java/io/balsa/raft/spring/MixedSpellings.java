package io.balsa.raft.spring;

import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Reads the environment variables that join some words of a property and separate others, such as
 * {@code BALSA_NODE_SELFMANAGED_REPLACE_AFTER}. Spring ignores them: it reads a variable that joins all words or none.
 */
final class MixedSpellings {

    private MixedSpellings() {}

    /** Adds the properties that such variables set, with the precedence of the environment. */
    static void addTo(ConfigurableEnvironment environment) {
        List<String> properties = Stream.concat(
                        names("balsa", RaftProperties.class), names(LockProperties.PREFIX, LockProperties.class))
                .toList();
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof SystemEnvironmentPropertySource variables) {
                Map<String, Object> values = new HashMap<>();
                properties.forEach(property -> collect(property, variables, values));
                if (!values.isEmpty()) {
                    String name = "balsaMixedSpellings [" + source.getName() + "]";
                    environment.getPropertySources().addAfter(source.getName(), new MapPropertySource(name, values));
                }
            }
        }
    }

    private static Stream<String> names(String prefix, Class<?> type) {
        return type.isRecord()
                ? Stream.of(type.getRecordComponents())
                        .flatMap(part -> names(prefix + "." + kebabCase(part), part.getType()))
                : Stream.of(prefix);
    }

    static String kebabCase(RecordComponent part) {
        return part.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
    }

    private static void collect(
            String property, SystemEnvironmentPropertySource variables, Map<String, Object> values) {
        String words = property.toUpperCase(Locale.ROOT).replace('.', '_');
        List<String> readBySpring = List.of(words.replace("-", ""), words.replace('-', '_'));
        Pattern spellings = Pattern.compile(words.replace("-", "_?"));
        variables.getSource().forEach((variable, value) -> {
            if (spellings.matcher(variable).matches() && !readBySpring.contains(variable)) {
                values.put(property, value);
            }
        });
    }
}
