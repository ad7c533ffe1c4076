package io.balsa.raft.internal.host;

import static io.balsa.raft.internal.host.Hosts.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.internal.shared.io.EarlyCompaction;
import io.balsa.raft.storage.ForwardingStorage;
import io.balsa.raft.storage.HostStorage;
import io.balsa.raft.storage.MemoryHostStorage;
import io.balsa.raft.storage.Storage;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** When a host lets its storage compact a group to save work. */
final class EarlyCompactionTest {

    @AutoClose
    private final Hosts hosts = new Hosts();

    private final Map<Long, Replica> replicas = new ConcurrentHashMap<>();

    private static final class Replica extends ForwardingStorage implements EarlyCompaction {

        private volatile BooleanSupplier harmless = () -> false;

        Replica(Storage storage) {
            super(storage);
        }

        @Override
        public void compactEarlyIf(BooleanSupplier test) {
            harmless = test;
        }
    }

    @Test
    void noReplicaDropsTheEntriesThatAStoppedHostHasMissed() {
        hosts.settings = builder -> builder.storage(observed(new MemoryHostStorage(), hosts.running.size() + 1));
        hosts.startThree(1);
        eventually(() -> assertThat(harmless()).containsExactly(true, true, true));

        hosts.running.remove(hosts.leaderId(0) % 3 + 1).close();
        hosts.add(0, 1);

        eventually(() -> {
            assertThat(hosts.running.values()).allMatch(host -> host.status().quiescent() == 1);
            assertThat(harmless()).containsExactly(false, false);
        });
    }

    private List<Boolean> harmless() {
        return hosts.running.keySet().stream()
                .map(id -> replicas.get(id).harmless.getAsBoolean())
                .toList();
    }

    private HostStorage observed(HostStorage storage, long id) {
        return (HostStorage) Proxy.newProxyInstance(
                HostStorage.class.getClassLoader(), new Class<?>[] {HostStorage.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(storage, arguments);
                    return result instanceof Storage group
                            ? replicas.compute(id, (key, old) -> new Replica(group))
                            : result;
                });
    }
}
