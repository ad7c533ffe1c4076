package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.NotLeaderException;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.Ports;
import io.balsa.raft.remote.RaftEndpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Runs the guide's blocks of properties on real files and sockets. Only the ids, ports and directories are replaced. */
@DisplayName("GuidePropertiesTest: With the properties of the Spring guide")
@Timeout(120)
@Tag("long")
class GuidePropertiesTest {

    private static final Path GUIDE = Path.of("..", "..", "docs", "guides", "spring-boot.md");
    private static final Pattern BLOCK = Pattern.compile("(?s)```properties\n(.*?)```");

    private final List<ConfigurableApplicationContext> applications = new ArrayList<>();

    @TempDir
    private Path directory;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static final class Application {
        @Bean
        static StateMachine counter() {
            AtomicLong count = new AtomicLong();
            return command -> new byte[] {(byte) count.incrementAndGet()};
        }
    }

    @AfterEach
    void closeAll() {
        applications.forEach(ConfigurableApplicationContext::close);
    }

    @Test
    @DisplayName("both followers accept a write")
    void followersAcceptWrites() throws IOException {
        List<RaftNode> followers = startThreeAndFindFollowers(block(0));

        assertThat(followers)
                .map(node -> (int) node.propose(new byte[1]).join().result()[0])
                .containsExactly(1, 2);
    }

    @Test
    @DisplayName("but without forward-proposals, a follower refuses a write")
    void forwardingIsNotTheDefault() throws IOException {
        List<RaftNode> followers = startThreeAndFindFollowers(block(0).replaceAll(".*forward-proposals.*", ""));

        assertThatThrownBy(followers.get(0).propose(new byte[1])::join).hasCauseInstanceOf(NotLeaderException.class);
    }

    @Test
    @DisplayName("for tests, two contexts share no port and no directory")
    void contextsOfTestsRunSideBySide() throws IOException {
        String soleVoter = block(0).replaceAll(".*members\\.[23].*", "");

        List<RaftNode> nodes = List.of(start(soleVoter + block(1)), start(soleVoter + block(1)));

        await().until(() -> nodes.stream().allMatch(node -> node.health().ready()));
        assertThat(nodes)
                .map(node -> (int) node.propose(new byte[1]).join().result()[0])
                .containsExactly(1, 1);
        assertThat(applications)
                .map(application -> application.getBean(RaftEndpoint.class).uri())
                .doesNotHaveDuplicates();
    }

    private static String block(int number) throws IOException {
        List<String> blocks = BLOCK.matcher(Files.readString(GUIDE))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertThat(blocks).as("the blocks that this class runs").hasSize(2);
        return blocks.get(number);
    }

    private List<RaftNode> startThreeAndFindFollowers(String properties) throws IOException {
        List<Integer> ports = Ports.free(3);
        String shared = Pattern.compile(":700(\\d)")
                .matcher(properties.replace(":8001", ":0"))
                .replaceAll(port -> ":" + ports.get(Integer.parseInt(port.group(1)) - 1));
        List<RaftNode> nodes = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            nodes.add(start(shared.replace("node.id=1", "node.id=" + id).replace("data/1", "data/" + id)));
        }
        return await().until(
                        () -> nodes.stream()
                                .filter(node ->
                                        node.health().ready() && !node.status().isLeader())
                                .toList(),
                        followers -> followers.size() == 2);
    }

    private RaftNode start(String properties) throws IOException {
        String root = directory.toString().replace('\\', '/');
        Path file = Files.writeString(
                directory.resolve(applications.size() + ".properties"),
                properties.replace("node.data=", "node.data=" + root + "/"));
        ConfigurableApplicationContext application = SpringApplication.run(
                Application.class, "--spring.config.location=" + file.toUri(), "--spring.main.banner-mode=off");
        applications.add(application);
        return application.getBean(RaftNode.class);
    }
}
