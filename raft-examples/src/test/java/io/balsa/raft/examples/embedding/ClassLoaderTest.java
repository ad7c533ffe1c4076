package io.balsa.raft.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftSession;
import io.balsa.raft.SessionRetry;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.coordination.CoordinationStateMachine;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.remote.http.AccessControl;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.transport.Transport;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedClient;
import io.balsa.raft.typed.TypedStateMachine;
import java.lang.ref.Cleaner;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Each test builds with a class loader of the application's own, and does all the rest on threads that have another. */
@DisplayName("ClassLoaderTest: User code sees the class loader with which it was built")
@Timeout(60)
@Tag("long")
class ClassLoaderTest {

    private final Application application = new Application();
    private final ExecutorService foreignThread = Executors.newSingleThreadExecutor();
    private final ClassLoader testLoader = Thread.currentThread().getContextClassLoader();

    @BeforeEach
    void startTheForeignThread() {
        foreignThread.execute(() -> {}); // or it would inherit the loader of its first user
    }

    @AfterEach
    void noThreadKeepsTheLoader() {
        try {
            assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(testLoader);
            await().until(() -> Thread.getAllStackTraces().keySet().stream()
                    .noneMatch(thread -> application.equals(thread.getContextClassLoader())));
        } finally {
            foreignThread.shutdown();
        }
    }

    @Test
    @DisplayName("on a node")
    void node(@TempDir Path directory) {
        try (RaftNode node = application.build(alone(application)::build)) {
            node.onLeadership(term -> application.look("listener"));
            node.onClusterChange(view -> application.look("listener on an executor"), foreignThread);
            node.events().subscribe(EventLevel.INFO, 100, event -> application.look("subscriber"));
            var _ = node.terminated().thenRun(() -> application.look("termination"));
            node.start();
            use(node, application);
            node.snapshots().trigger().join();
            node.snapshots().export(directory.resolve("backup")).join();
            assertThat(node.health().live()).isTrue();
            assertThat(node.metrics()).isNotNull();
            node.membership().addLearner(2, "two").join();
        }

        application.assertSeenIn(
                "listener", "listener on an executor", "subscriber", "termination", "Storage.open", "Storage.close");
    }

    @Test
    @DisplayName("on threads that two applications share")
    void twoApplications() {
        Application other = new Application();
        try (RaftNode first = application.build(alone(application)::build);
                RaftNode second = other.build(alone(other)::build)) {
            first.start();
            second.start();

            for (int round = 0; round < 20; round++) { // more than a pool has threads
                use(first, application);
                use(second, other);
            }
        }
    }

    @Test
    @DisplayName("on the callback executor")
    void callbackExecutor() {
        try (RaftNode node = application.build(alone(application).callbackExecutor(foreignThread)::build)) {
            node.start();
            node.awaitLeader().join();
            TypedClient<String, String, String, String> client = application.protocol.client(node);

            var _ = node.awaitApplied(node.status().lastIndex() + 2).thenRun(() -> application.look("callback"));
            client.propose("a").join();
            client.propose("b").join();

            application.assertSeenIn("callback");
        }
    }

    @Test
    @DisplayName("when a network's thread runs the consensus agent")
    void lentThread() {
        LocalNetwork network = new LocalNetwork(1);
        Application other = new Application(); // it starts the network's thread
        try (RaftNode first = other.build(ofTwo(1, network, other)::build);
                RaftNode second = application.build(ofTwo(2, network, application)::build)) {
            first.start();
            second.start();
            first.awaitLeader().join();
            second.awaitLeader().join();

            for (int round = 0; round < 20; round++) {
                other.protocol.client(first).propose("a").join();
                application.protocol.client(second).propose("b").join();
            }
        }

        application.assertSeenIn("check", "Transport.send");
        other.assertSeenIn("check", "Transport.send");
    }

    @Test
    @DisplayName("on a host")
    void host(@TempDir Path directory) {
        RaftHost.Builder builder = RaftHost.builder()
                .cluster("c")
                .id(1)
                .stateMachines(group -> {
                    application.look("factory");
                    return new Machine(application);
                })
                .dedicatedApplyThread(group -> group == 1)
                .storage(SharedFileStorage.open(directory))
                .transport(application.watched(Transport.class, new LocalNetwork(1).transport()));
        try (RaftHost host = application.build(builder::build)) {
            host.start();
            for (int group = 0; group < 2; group++) {
                RaftNode replica =
                        host.create(group, List.of(Member.of(1, "one"))).join();
                String listener = "listener " + group;
                replica.onLeadership(term -> application.look(listener));
                use(replica, application);
            }
            assertThat(host.health().live()).isTrue();
        }

        application.assertSeenIn("factory", "listener 0", "listener 1", "Transport.start", "Transport.close");
    }

    @Test
    @DisplayName("on an endpoint and a remote client")
    void remote() {
        Application server = new Application();
        AccessControl access = AccessControl.builder()
                .anonymous(Set.of(Right.values()))
                .authorize((caller, right, group) -> {
                    server.look("rule");
                    return true;
                })
                .build();
        try (RaftNode node = server.build(alone(server)::build)) {
            node.start();
            try (RaftEndpoint endpoint = server.build(RaftEndpoint.builder(node).access(access)::start);
                    RaftClient client = application.build(RaftClient.builder()
                            .cluster("c")
                            .seeds(endpoint.uri().toString())
                            .callbackExecutor(foreignThread)::build)) {
                CompletableFuture<Void> attached = new CompletableFuture<>();
                foreignThread.execute(attached::join);
                var _ = client.group(0).propose(new byte[1]).thenRun(() -> application.look("callback"));
                attached.complete(null);
                TypedClient<String, String, String, String> typed = application.protocol.client(client.group(0));
                CompletableFuture<Void> follow = typed.follow("a", answer -> application.look("consumer"));
                typed.propose("a").join();

                application.assertSeenIn("callback", "consumer", "encode", "decode");
                follow.cancel(false);
            }
        }

        server.assertSeenIn("rule", "check", "execute", "read");
    }

    @Test
    @DisplayName("on a coordinator")
    void coordinator() {
        try (RaftNode node = alone(new Application())
                .stateMachine(new CoordinationStateMachine())
                .build()) {
            node.start();
            node.awaitLeader().join();
            try (Coordinator shared = application.build(() -> Coordinator.of(node));
                    Coordinator onExecutor = application.build(() -> Coordinator.builder()
                            .callbackExecutor(foreignThread)
                            .build(node))) {

                var _ = shared.watch("a", entries -> application.look("listener"));
                var unusedToo = onExecutor.watch("a", entries -> application.look("listener on an executor"));

                application.assertSeenIn("listener", "listener on an executor");
            }
        }
    }

    @Test
    @DisplayName("when a session retries")
    void sessionRetry() {
        AtomicInteger attempts = new AtomicInteger();
        RaftSession session = application.build(() -> RaftSession.resume(
                request -> {
                    if (attempts.incrementAndGet() > 1) { // the first attempt is part of the caller's own call
                        application.look("channel");
                    }
                    return CompletableFuture.failedFuture(new ProposalRefusedException(
                            attempts.get() < 3
                                    ? ProposalRefusedException.Reason.OVERLOADED
                                    : ProposalRefusedException.Reason.TOO_LARGE,
                            "refused"));
                },
                1,
                1,
                SessionRetry.backoff().routing((channel, failure) -> {
                    application.look("router");
                    return channel;
                })));

        session.keepAlive().handle((none, failure) -> failure).join();

        application.assertSeenIn("channel", "router");
    }

    @Test
    @DisplayName("and a thread that accepts no class loader can still close a node")
    void cleanerThread() {
        RaftNode node = application.build(alone(new Application())::build);
        node.start();

        Cleaner.create().register(new Object(), node::close);

        await().until(() -> {
            System.gc();
            return node.terminated().isDone();
        });
    }

    private static RaftNode.Builder alone(Application owner) {
        return member(1, new LocalNetwork(1), owner);
    }

    private static RaftNode.Builder ofTwo(int id, LocalNetwork network, Application owner) {
        return member(id, network, owner)
                .member(2, "two")
                .config(RaftConfig.builder()
                        .electionTimeout(Timeouts.ABOVE_PAUSES)
                        .forwardProposals(true)
                        .build());
    }

    private static RaftNode.Builder member(int id, LocalNetwork network, Application owner) {
        return RaftNode.builder()
                .cluster("c")
                .id(id)
                .member(1, "one")
                .stateMachine(new Machine(owner))
                .storage(owner.watched(Storage.class, new MemoryStorage()))
                .transport(owner.watched(Transport.class, network.transport()));
    }

    private static void use(RaftNode node, Application owner) {
        node.awaitLeader().join();
        TypedClient<String, String, String, String> client = owner.protocol.client(node);
        client.propose("a").join();
        client.read("a").join();
        client.await("a", answer -> {
                    owner.look("condition");
                    return true;
                })
                .join();
        owner.assertSeenIn("encode", "check", "execute", "decode", "read", "condition");
    }

    /** An application's class loader, which notes where the application's code has seen it, and where another. */
    private static final class Application extends ClassLoader {

        private final Set<String> right = ConcurrentHashMap.newKeySet();
        private final Set<String> wrong = ConcurrentHashMap.newKeySet();
        private final Codec<String> codec = Codec.of(
                text -> {
                    look("encode");
                    return Codec.utf8().encode(text);
                },
                bytes -> {
                    look("decode");
                    return Codec.utf8().decode(bytes);
                });
        final Protocol<String, String, String, String> protocol = new Protocol<>(codec, codec, codec, codec);

        Application() {
            super(ClassLoaderTest.class.getClassLoader());
        }

        <T> T build(Supplier<T> builder) {
            Thread thread = Thread.currentThread();
            ClassLoader outer = thread.getContextClassLoader();
            thread.setContextClassLoader(this);
            try {
                return builder.get();
            } finally {
                thread.setContextClassLoader(outer);
            }
        }

        void look(String place) {
            if (equals(Thread.currentThread().getContextClassLoader())) {
                right.add(place);
            } else {
                wrong.add(place + " on " + Thread.currentThread().getName());
            }
        }

        <T> T watched(Class<T> type, T part) {
            return type.cast(Proxy.newProxyInstance(this, new Class<?>[] {type}, (proxy, method, arguments) -> {
                look(type.getSimpleName() + "." + method.getName());
                try {
                    return method.invoke(part, arguments);
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            }));
        }

        void assertSeenIn(String... places) {
            Supplier<Boolean> isDecided = () -> !wrong.isEmpty() || right.containsAll(List.of(places));
            if (!isDecided.get()) {
                await().until(isDecided::get);
            }
            assertThat(wrong).isEmpty();
        }
    }

    private static final class Machine extends TypedStateMachine<String, String, String, String> {

        private final StateTable<String, String> rows = declareTable("rows", Codec.utf8(), Codec.utf8());
        private final transient Application owner;

        Machine(Application owner) {
            super(owner.protocol);
            this.owner = owner;
        }

        @Override
        protected boolean readsConcurrently() {
            return true;
        }

        @Override
        protected void check(String key) {
            owner.look("check");
        }

        @Override
        protected String execute(String key) {
            owner.look("execute");
            rows.put(key, key);
            return key;
        }

        @Override
        protected String read(String key) {
            owner.look("read");
            return key;
        }
    }
}
