package io.balsa.raft.compatibility.names;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.examples.kvstore.demo.LocalCluster;
import io.balsa.raft.spring.RaftMonitoringAutoConfiguration;
import io.balsa.raft.spring.RaftNodeAutoConfiguration;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.beans.BeansException;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import tools.jackson.databind.JsonNode;

/** The starter's properties, and the details of its health indicator. */
final class SpringNames {

    private static final String METADATA = "META-INF/spring-configuration-metadata.json";
    private static final List<String> BUILDER_SECTIONS =
            List.of("balsa.config", "balsa.snapshots", "balsa.storage", "balsa.transport");
    private static final Pattern ALTERNATIVES = Pattern.compile("use one of \\[(.*)]");
    private static final StateMachine STATELESS = command -> new byte[0];

    private SpringNames() {}

    static NameList collect(Path directory) throws IOException {
        NameList list = new NameList();
        addDeclared(list);
        for (String section : BUILDER_SECTIONS) {
            list.add(section, settingsOf(section, directory));
        }
        try (AnnotationConfigApplicationContext context = nodeContext(directory.resolve("spring"), Map.of())) {
            context.refresh();
            context.getBean(RaftNode.class).awaitLeader().join();
            context.getBeansOfType(HealthIndicator.class)
                    .forEach((bean, indicator) ->
                            list.add(bean, indicator.health().getDetails().keySet()));
        }
        try (AnnotationConfigApplicationContext context = hostContext(directory.resolve("spring-host"))) {
            context.refresh();
            context.getBeansOfType(HealthIndicator.class)
                    .forEach((bean, indicator) -> list.add(
                            bean + " of a host", indicator.health().getDetails().keySet()));
        }
        return list;
    }

    private static void addDeclared(NameList list) throws IOException {
        for (URL metadata : Collections.list(SpringNames.class.getClassLoader().getResources(METADATA))) {
            try (InputStream in = metadata.openStream()) {
                for (JsonNode property : JsonFields.MAPPER.readTree(in).path("properties")) {
                    String name = property.path("name").asString();
                    int dot = name.lastIndexOf('.');
                    if (name.startsWith("balsa.")) {
                        list.add(name.substring(0, dot), List.of(name.substring(dot + 1)));
                    }
                }
            }
        }
    }

    /** The metadata shows these sections as maps. The starter lists their settings when it refuses an unknown one. */
    private static List<String> settingsOf(String section, Path directory) throws IOException {
        try (AnnotationConfigApplicationContext context =
                nodeContext(directory.resolve(section), Map.of(section + ".unknown", "1"))) {
            context.refresh();
        } catch (BeansException e) {
            Matcher alternatives = ALTERNATIVES.matcher(String.valueOf(e.getMessage()));
            if (alternatives.find()) {
                return List.of(alternatives.group(1).split(", ", -1));
            }
            throw new AssertionError("the refusal lists no settings of " + section, e);
        }
        throw new AssertionError(section + " accepts an unknown setting");
    }

    private static AnnotationConfigApplicationContext nodeContext(Path data, Map<String, String> more)
            throws IOException {
        Map<String, String> properties = new HashMap<>(more);
        properties.put(
                "balsa.node.members.1", LocalCluster.freeAddresses(1).get(0).toString());
        AnnotationConfigApplicationContext context = context(data, properties);
        context.registerBean(StateMachine.class, () -> STATELESS);
        return context;
    }

    private static AnnotationConfigApplicationContext hostContext(Path data) throws IOException {
        String listen = LocalCluster.freeAddresses(1).get(0).getAuthority();
        AnnotationConfigApplicationContext context = context(data, Map.of("balsa.peers.listen", listen));
        context.registerBean(RaftHost.GroupSetup.class, () -> (group, replica) -> replica.stateMachine(STATELESS));
        return context;
    }

    private static AnnotationConfigApplicationContext context(Path data, Map<String, String> more) {
        Map<String, Object> properties = new HashMap<>(more);
        properties.put("balsa.cluster", "spring");
        properties.put("balsa.node.id", "1");
        properties.put("balsa.node.data", data.toString());
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
        context.register(RaftNodeAutoConfiguration.class, RaftMonitoringAutoConfiguration.class);
        return context;
    }
}
