package io.balsa.raft.benchmarks.watch;

import io.balsa.raft.StateMachine;
import io.balsa.raft.coordination.CoordinationStateMachine;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.ServiceChannel;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/** A registry of services. Each has a version, which the benchmark writes and watches. */
enum WatchedStore {
    /** A service is a prefix of 20 keys in a coordination group. */
    KEYS {
        @Override
        StateMachine newStateMachine() {
            return new CoordinationStateMachine();
        }

        @Override
        Client connect(ServiceChannel channel) {
            return new KeysClient(Coordinator.of(channel));
        }
    },
    /** A service is a JSON row in a table. */
    ROWS {
        @Override
        StateMachine newStateMachine() {
            return new Services();
        }

        @Override
        Client connect(ServiceChannel channel) {
            return new RowsClient(channel);
        }
    };

    private static final int KEYS_PER_SERVICE = 20;
    private static final String DETAILS = "v".repeat(100);

    abstract StateMachine newStateMachine();

    abstract Client connect(ServiceChannel channel);

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    interface Client extends AutoCloseable {

        /** Creates the service with version 0. */
        CompletableFuture<?> create(long service);

        CompletableFuture<?> write(long service, long version);

        /** Reports the current version, and then each change. */
        CompletableFuture<Void> watch(long service, LongConsumer versions);

        @Override
        default void close() {}
    }

    private record KeysClient(Coordinator coordinator) implements Client {

        @Override
        public CompletableFuture<?> create(long service) {
            return CompletableFuture.allOf(IntStream.range(0, KEYS_PER_SERVICE)
                    .mapToObj(key -> key == 0 ? write(service, 0) : coordinator.put(prefix(service) + key, DETAILS))
                    .toArray(CompletableFuture<?>[]::new));
        }

        @Override
        public CompletableFuture<?> write(long service, long version) {
            return coordinator.put(prefix(service) + 0, Long.toString(version));
        }

        @Override
        public CompletableFuture<Void> watch(long service, LongConsumer versions) {
            return coordinator.watch(
                    prefix(service),
                    keys -> versions.accept(Long.parseLong(keys.get(0).value())));
        }

        private static String prefix(long service) {
            return "service/" + service + "/";
        }

        @Override
        public void close() {
            coordinator.close();
        }
    }

    record Service(long id, long version, String details) {}

    private record RowsClient(ServiceChannel channel) implements Client {

        @Override
        public CompletableFuture<?> create(long service) {
            return write(service, 0);
        }

        @Override
        public CompletableFuture<?> write(long service, long version) {
            return Services.PROTOCOL.client(channel).propose(new Service(service, version, DETAILS));
        }

        @Override
        public CompletableFuture<Void> watch(long service, LongConsumer versions) {
            return Services.PROTOCOL.client(channel).follow(service, row -> versions.accept(row.version()));
        }
    }

    private static final class Services extends TypedStateMachine<Service, Long, Long, Service> {
        private static final Codec<Service> SERVICE = JacksonCodec.canonical(Service.class);
        static final Protocol<Service, Long, Long, Service> PROTOCOL =
                new Protocol<>(SERVICE, Codec.int64(), Codec.int64(), SERVICE);

        private final StateTable<Long, Service> services = declareTable("services", Codec.int64(), SERVICE);

        Services() {
            super(PROTOCOL);
        }

        @Override
        protected Long execute(Service service) {
            services.put(service.id(), service);
            return service.version();
        }

        @Override
        protected Service read(Long id) {
            return services.get(id).orElseThrow();
        }
    }
}
