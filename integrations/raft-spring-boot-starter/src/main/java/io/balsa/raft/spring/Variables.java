package io.balsa.raft.spring;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Corrects Spring's reading of the environment variables that start with {@code BALSA_}. */
record Variables(Environment environment) {

    private static final Pattern SERVICE_LINK =
            Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT(_\\d+_(TCP|UDP|SCTP)(_PROTO|_PORT|_ADDR)?)?)");

    /** Whether a property is one of the variables that Kubernetes sets for a service named like {@code balsa-client}. */
    boolean isServiceLink(String property) {
        String variable = String.join("_", property.toUpperCase(Locale.ROOT).split("[^A-Z0-9]+", 0));
        return SERVICE_LINK.matcher(variable).matches()
                && environment instanceof ConfigurableEnvironment configurable
                && configurable.getPropertySources().stream()
                        .anyMatch(source ->
                                source instanceof SystemEnvironmentPropertySource && source.containsProperty(variable));
    }

    /**
     * Completes a map by node id whose name has several words. Spring finds the value of a key whose variable separates
     * those words with underscores, but not the key itself.
     */
    Map<Long, String> complete(String property, Map<Long, String> bound) {
        Binder binder = Binder.get(environment);
        Map<Long, String> all = new LinkedHashMap<>(bound);
        binder.bind(property.replace('-', '.'), Bindable.mapOf(Long.class, String.class))
                .orElse(Map.of())
                .forEach((id, value) -> all.computeIfAbsent(
                        id,
                        key -> binder.bind(property + "." + key, String.class).orElse(value)));
        return all;
    }
}
