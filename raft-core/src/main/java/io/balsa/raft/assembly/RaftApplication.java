package io.balsa.raft.assembly;

import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.event.EventLogConfig;
import io.balsa.raft.event.EventLogger;
import io.balsa.raft.storage.Storage;
import io.balsa.raft.transport.Transport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A node and its services, which can be declared in any order.
 *
 * <pre>{@code
 * try (RaftApplication app = RaftApplication.builder()
 *         .provide(StateMachine.class, services -> new Orders(services.get(Prices.class)))
 *         .provide(Prices.class, services -> new Prices())
 *         .provide(Storage.class, services -> FileStorage.open(data))
 *         .provide(Transport.class, services -> HttpTransport.builder().listen(address).build())
 *         .log(EventLogConfig.production(log))
 *         .node(node -> node.cluster("orders").id(1).member(1, "http://" + address))
 *         .build()) {
 *     app.start();
 *     app.get(RaftNode.class).awaitLeader().get();
 * }
 * }</pre>
 *
 * <p>Services are created once and started in dependency order, and closed in reverse. The node closes the services
 * given to it.
 *
 * <p>Thread-safe, except that {@link #start} and {@link #close} must be called from one thread.
 */
public final class RaftApplication implements Services, AutoCloseable {

    private final Container container;
    private boolean started;
    private boolean closed;

    private RaftApplication(Container container) {
        this.container = container;
    }

    /** A builder that initially provides only the {@link RaftNode}. */
    public static Builder builder() {
        return new Builder();
    }

    /** Starts the node and each {@link Startable} in dependency order. If one fails, the others are closed. */
    public void start() {
        if (started || closed) {
            throw new IllegalStateException("an application can be started only once");
        }
        started = true;
        try {
            for (Object service : container.services()) {
                if (service instanceof RaftNode node) {
                    node.start();
                } else if (service instanceof Startable startable) {
                    startable.start();
                }
            }
        } catch (RuntimeException | Error e) {
            closed = true;
            closeAll(container).forEach(e::addSuppressed);
            throw e;
        }
    }

    @Override
    public <T> T get(Class<T> type) {
        return container.get(type);
    }

    @Override
    public boolean has(Class<?> type) {
        return container.has(type);
    }

    /** The node. */
    public RaftNode node() {
        return get(RaftNode.class);
    }

    /** The emitter for node and application events. */
    public EventEmitter events() {
        return node().events();
    }

    /** Closes all closeable services in reverse order of creation. Idempotent. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        List<RuntimeException> failures = closeAll(container);
        if (!failures.isEmpty()) {
            failures.stream().skip(1).forEach(failures.getFirst()::addSuppressed);
            throw failures.getFirst();
        }
    }

    /** Closes every service, even if some throw, and returns the failures. */
    private static List<RuntimeException> closeAll(Container container) {
        List<Object> services = container.services();
        Collections.reverse(services);
        boolean hasNode = services.stream().anyMatch(RaftNode.class::isInstance);
        Set<Object> ofTheNode =
                hasNode ? container.madeOf(Storage.class, Transport.class, EventLogger.class) : Set.of();
        List<RuntimeException> failures = new ArrayList<>();
        for (Object service : services) {
            if (service instanceof AutoCloseable closeable && !ofTheNode.contains(service)) {
                try {
                    closeable.close();
                } catch (Exception | Error e) {
                    failures.add(new IllegalStateException("a service could not be closed", e));
                }
            }
        }
        return failures;
    }

    /** A reusable group of providers. */
    @FunctionalInterface
    public interface Module {

        /** Registers the providers. */
        void configure(Builder builder);
    }

    /** Collects providers. Not thread-safe. */
    public static final class Builder {

        private final Map<Class<?>, Function<Services, ?>> makers = new LinkedHashMap<>();
        private final List<Consumer<RaftNode.Builder>> settings = new ArrayList<>();

        private Builder() {
            makers.put(RaftNode.class, this::makeNode);
        }

        /**
         * Registers a provider, which is called when the service is needed.
         *
         * @param maker may ask for other services
         * @throws AssemblyException if the type already has a provider
         */
        public <T> Builder provide(Class<T> type, Function<Services, ? extends T> maker) {
            if (makers.putIfAbsent(type, Objects.requireNonNull(maker, "maker")) != null) {
                throw new AssemblyException("a " + type.getSimpleName() + " is provided twice");
            }
            return this;
        }

        /** Registers a module's providers. */
        public Builder install(Module module) {
            module.configure(this);
            return this;
        }

        /**
         * Configures the node. Its state machine, storage, transport and event logger come from services. For a {@linkplain
         * RaftNode.Builder#witness witness}, provide no state machine.
         */
        public Builder node(Consumer<RaftNode.Builder> setting) {
            settings.add(Objects.requireNonNull(setting, "setting"));
            return this;
        }

        /** Configures the event log. */
        public Builder log(EventLogConfig config) {
            return provide(EventLogger.class, _ -> config.create());
        }

        /**
         * Creates all services without starting them.
         *
         * @throws AssemblyException if a service is missing, duplicated or cannot be created; the others are closed
         */
        public RaftApplication build() {
            Container container = new Container(makers);
            try {
                container.makeAll();
                return new RaftApplication(container);
            } catch (RuntimeException | Error e) {
                closeAll(container).forEach(e::addSuppressed);
                throw e;
            }
        }

        private RaftNode makeNode(Services services) {
            RaftNode.Builder node = RaftNode.builder();
            if (services.has(StateMachine.class)) { // a witness has none
                node.stateMachine(services.get(StateMachine.class));
            }
            node.storage(services.get(Storage.class)).transport(services.get(Transport.class));
            if (services.has(EventLogger.class)) {
                node.events(services.get(EventLogger.class));
            }
            settings.forEach(setting -> setting.accept(node));
            return node.build();
        }
    }
}
