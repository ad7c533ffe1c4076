package io.balsa.raft.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.coordination.CoordinationStateMachine;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.examples.Examples;
import io.balsa.raft.fixtures.ChildProcess;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.File;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("UndeployTest: An application in a container")
class UndeployTest {

    @Tag("long")
    @Test
    @DisplayName("is unloaded after it has closed its nodes, hosts, endpoints and clients")
    void isUnloaded(@TempDir Path directory) throws IOException {
        try (ChildProcess container = Examples.start(directory, Container.class.getName())) {
            assertThat(container.exitCode()).as(container::log).isZero();
        }
    }

    /** Runs the application on a thread that outlives it, in a JVM in which nothing has used Flight Recorder. */
    static final class Container {

        public static void main(String[] args) throws Exception {
            // The JDK's timer thread keeps the class loader of its first user.
            var _ = new CompletableFuture<>().orTimeout(1, TimeUnit.MILLISECONDS);
            WeakReference<ClassLoader> loader = deployAndUndeploy("first");
            // It also softly caches the types of the latest record whose equals it linked, until others replace them.
            deployAndUndeploy("second");
            await().atMost(Duration.ofSeconds(40))
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> {
                        System.gc();
                        return loader.get() == null;
                    });
        }

        private static WeakReference<ClassLoader> deployAndUndeploy(String directory) throws Exception {
            List<URL> urls = new ArrayList<>();
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                urls.add(Path.of(entry).toUri().toURL());
            }
            try (URLClassLoader loader =
                    new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
                Thread.currentThread().setContextClassLoader(loader);
                loader.loadClass(Application.class.getName())
                        .asSubclass(Runnable.class)
                        .getConstructor(Path.class)
                        .newInstance(Path.of(directory))
                        .run();
                return new WeakReference<>(loader);
            } finally {
                Thread.currentThread().setContextClassLoader(Container.class.getClassLoader());
            }
        }
    }

    public record Application(Path directory) implements Runnable {

        @Override
        public void run() {
            runNode();
            runHosts();
        }

        private void runNode() {
            try (RaftNode node = RaftNode.builder()
                    .cluster("c")
                    .id(1)
                    .member(1, "http://127.0.0.1:1")
                    .stateMachine(new CoordinationStateMachine())
                    .storage(FileStorage.open(directory.resolve("node")))
                    .transport(HttpTransport.builder().listen("127.0.0.1:0").build())
                    .build()) {
                node.start();
                node.onLeadership(term -> {});
                try (RaftEndpoint endpoint = RaftEndpoint.builder(node).admin().start();
                        RaftClient client = RaftClient.of("c", endpoint.uri().toString());
                        Coordinator coordinator = Coordinator.of(client.group(0))) {
                    coordinator.put("key", "value").join();
                }
                node.snapshots().trigger().join();
            }
        }

        private void runHosts() {
            HttpTransport first = HttpTransport.builder().listen("127.0.0.1:0").build();
            HttpTransport second = HttpTransport.builder().listen("127.0.0.1:0").build();
            try (RaftHost one = host(1, first);
                    RaftHost two = host(2, second)) {
                one.start();
                two.start();
                List<Member> voters =
                        List.of(Member.of(1, "http://" + first.address()), Member.of(2, "http://" + second.address()));
                CompletableFuture<RaftNode> replica = one.create(0, voters);
                two.create(0, voters).join();
                replica.join().awaitLeader().join();
            }
        }

        private RaftHost host(int id, HttpTransport transport) {
            return RaftHost.builder()
                    .cluster("c")
                    .id(id)
                    .stateMachines(group -> command -> command.data())
                    .storage(SharedFileStorage.open(directory.resolve("host-" + id)))
                    .transport(transport)
                    .build();
        }
    }
}
