package io.balsa.raft.spring;

import io.balsa.raft.remote.setting.NodeSettings;
import io.balsa.raft.remote.setting.Settings;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.util.ReflectionUtils;

/** Passes the properties that Spring has bound to {@link NodeSettings}, which gives them their meaning. */
final class BoundSettings {

    private BoundSettings() {}

    static NodeSettings of(BeanFactory beans, Environment environment) {
        RaftProperties properties = beans.getBean(RaftProperties.class);
        Variables variables = new Variables(environment);
        Map<String, String> values = new LinkedHashMap<>();
        add("balsa", properties, values);
        add("balsa.node", beans.getBean(RoleProperties.class), values);
        String overrides = "balsa.node.address-overrides";
        add(overrides, variables.complete(overrides, properties.node().addressOverrides()), values);
        values.keySet().removeIf(variables::isServiceLink);
        if (InMemoryProperties.isOn(environment)) {
            // The node runs alone. It never rebuilds, which would clear the application's database.
            values.keySet().removeIf(key -> key.matches("balsa\\.(node\\.(?!id$)|endpoint\\.(?!admin$|live-page$)).*"));
            values.putIfAbsent("balsa.node.id", "1");
            values.put("balsa.node.members." + values.get("balsa.node.id"), "in-memory");
            values.put("balsa.endpoint.listen", "127.0.0.1:0");
        }
        return new NodeSettings(new Settings(values));
    }

    private static void add(String key, @Nullable Object value, Map<String, String> values) {
        switch (value) {
            case null -> {}
            case Map<?, ?> map -> map.forEach((name, each) -> add(key + "." + name, each, values));
            case Record section -> {
                for (RecordComponent part : section.getClass().getRecordComponents()) {
                    ReflectionUtils.makeAccessible(part.getAccessor());
                    add(
                            key + "." + MixedSpellings.kebabCase(part),
                            ReflectionUtils.invokeMethod(part.getAccessor(), section),
                            values);
                }
            }
            default -> values.put(key, value.toString());
        }
    }
}
