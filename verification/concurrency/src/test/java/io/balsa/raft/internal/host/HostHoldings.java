package io.balsa.raft.internal.host;

import io.balsa.raft.RaftHost;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Lists the budgets and registrations that replicas hold in their host. It reads private fields, so the host needs no API for it. */
public final class HostHoldings {

    private HostHoldings() {}

    public static List<String> of(RaftHost host) {
        HostResources shared = field(host, "shared", HostResources.class);
        Map<String, Number> counts = new TreeMap<>();
        counts.put("pending bytes", shared.budgets().pending().used());
        counts.put("inbox bytes", shared.budgets().inbox().used());
        counts.put("committed bytes", shared.budgets().committed().used());
        counts.put("unsynced bytes", shared.budgets().unsynced().used());
        counts.put("awake replicas", shared.workers().awakeReplicas.get());
        counts.put("dedicated pools", shared.workers().dedicated.size());
        counts.put("election requests", shared.elections().waiting());
        counts.put(
                "election turns", field(shared.elections(), "turns", Map.class).size());
        counts.put("routes", field(shared.network(), "routes", Map.class).size());
        counts.put(
                "peer addresses",
                field(shared.network().directory, "uses", Map.class).size());
        counts.put(
                "consensus timers",
                field(shared.workers().consensus, "timers", Set.class).size());
        counts.values().removeIf(count -> count.longValue() == 0);
        return counts.entrySet().stream().map(Object::toString).toList();
    }

    private static <T> T field(Object owner, String name, Class<T> type) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return type.cast(field.get(owner));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("no field " + name, e);
        }
    }
}
