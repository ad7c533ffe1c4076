package io.balsa.raft.examples.coordination;

import static java.util.concurrent.TimeUnit.MINUTES;

import io.balsa.raft.RaftNode;
import io.balsa.raft.coordination.CoordinationStateMachine;
import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.Holder;
import io.balsa.raft.coordination.KeyValue;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * Starts three {@link Instance} processes, watches them register and elect a leader, and kills that leader. For brevity, the
 * coordination cluster is a single in-memory node in this process.
 */
final class Handover {

    private static final Map<String, Process> INSTANCES = new ConcurrentHashMap<>();

    public static void main(String[] args) throws IOException, InterruptedException, TimeoutException {
        Runtime.getRuntime().addShutdownHook(new Thread(Handover::killInstances));
        try (LocalNetwork network = new LocalNetwork(1);
                RaftNode node = RaftNode.builder()
                        .cluster(Instance.CLUSTER)
                        .id(1)
                        .member(1, "1")
                        .stateMachine(new CoordinationStateMachine())
                        .storage(new MemoryStorage())
                        .transport(network.transport())
                        .build();
                RaftEndpoint endpoint = RaftEndpoint.builder(node).start();
                RaftClient client =
                        RaftClient.of(Instance.CLUSTER, endpoint.uri().toString());
                Coordinator coordinator = Coordinator.of(client.group(0))) {
            node.start();
            for (String name : List.of("a", "b", "c")) {
                INSTANCES.put(name, startInstance(endpoint.uri().toString(), name));
            }
            showHandover(coordinator);
            killInstances();
        }
    }

    private static void showHandover(Coordinator coordinator) throws InterruptedException, TimeoutException {
        BlockingQueue<List<KeyValue>> lists = new LinkedBlockingQueue<>();
        BlockingQueue<Holder> leaders = new LinkedBlockingQueue<>();
        coordinator.follow(Instance.REGISTRY, list -> {
            System.out.println(
                    "Registered: " + list.stream().map(Handover::nameOf).toList());
            lists.add(list);
        });
        coordinator.followHolder(
                Instance.ELECTION,
                holder -> holder.ifPresent(leader -> {
                    System.out.println("Leader: " + leader.value() + ", with token " + leader.token());
                    leaders.add(leader);
                }));

        await(lists, list -> list.size() == 3);
        Holder first = await(leaders, leader -> true);

        System.out.println("Killing " + first.value() + " and waiting for its lease to expire");
        Objects.requireNonNull(INSTANCES.get(first.value())).destroyForcibly();

        await(lists, list -> list.size() == 2);
        Holder second = await(leaders, leader -> leader.token() > first.token());
        System.out.println(second.value() + " took over from " + first.value());
    }

    private static String nameOf(KeyValue instance) {
        return instance.key().substring(Instance.REGISTRY.length());
    }

    private static <T> T await(BlockingQueue<T> changes, Predicate<T> wanted)
            throws InterruptedException, TimeoutException {
        for (T change = changes.poll(1, MINUTES); change != null; change = changes.poll(1, MINUTES)) {
            if (wanted.test(change)) {
                return change;
            }
        }
        throw new TimeoutException("the watch reported no change for a minute");
    }

    private static Process startInstance(String server, String name) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        return new ProcessBuilder(
                        java, "-XX:TieredStopAtLevel=1", "-cp", classPath, Instance.class.getName(), server, name)
                .inheritIO()
                .start();
    }

    private static void killInstances() {
        INSTANCES.values().forEach(Process::destroyForcibly);
    }
}
