package io.balsa.raft.spring;

import io.balsa.raft.remote.setting.BuilderSetting;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Applies properties to the builder methods of the same name, so that the starter repeats no setting or default. */
record BuilderSettings(Variables variables) {

    /** Spring lists the settings by precedence, so of several spellings of one setting the first wins. */
    <B> B apply(String prefix, Map<String, String> settings, B builder) {
        Set<BuilderSetting> applied = new HashSet<>();
        settings.forEach((name, text) -> {
            String property = prefix + "." + name;
            if (!variables.isServiceLink(property)) {
                BuilderSetting setting = BuilderSetting.find(builder, name)
                        .orElseThrow(() -> new IllegalArgumentException(
                                property + " is unknown; use one of " + BuilderSetting.names(builder)));
                try {
                    if (applied.add(setting)) {
                        setting.set(builder, text);
                    }
                } catch (IllegalArgumentException e) {
                    throw RaftProperties.invalid(property, e);
                }
            }
        });
        return builder;
    }
}
