package io.balsa.raft.examples.simple;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.event.EventLevel;
import io.balsa.raft.event.RaftEvent;
import io.balsa.raft.event.RoleEvent;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.http.HttpTransport;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;

/**
 * A server that prints each command it applies. Its arguments are its id, its port, and the other servers'
 * ports in the order of their ids. Without other ports it is a cluster of one. To run three, use three terminals:
 *
 * <pre>
 * java -cp raft-examples/target/kvstore.jar io.balsa.raft.examples.simple.Simple 1 8001 8002 8003
 * java -cp raft-examples/target/kvstore.jar io.balsa.raft.examples.simple.Simple 2 8002 8001 8003
 * java -cp raft-examples/target/kvstore.jar io.balsa.raft.examples.simple.Simple 3 8003 8001 8002
 * </pre>
 *
 * <p>Each new leader writes ten keys. Kill the leader, even with {@code kill -9}, and another server takes over. A
 * server that restarts with the same arguments applies its stored log, and then the commands that it has missed.
 */
final class Simple implements StateMachine {

    @Override
    public byte[] apply(Command command) {
        System.out.println("applied " + new String(command.data(), UTF_8) + " at index " + command.index());
        return new byte[0];
    }

    public static void main(String[] args) throws InterruptedException {
        if (!String.join(" ", args).matches("[1-9] \\d+( \\d+)*") || Integer.parseInt(args[0]) >= args.length) {
            System.err.println("Arguments: ID PORT PEER_PORT..., with ids starting at 1");
            System.exit(2);
        }
        long id = Long.parseLong(args[0]);
        RaftNode.Builder builder = RaftNode.builder()
                .cluster("simple")
                .id(id)
                .stateMachine(new Simple())
                .storage(FileStorage.open(Path.of("data", "simple-" + String.join("-", args))))
                .transport(
                        HttpTransport.builder().listen("127.0.0.1:" + args[1]).build());
        portsById(args).forEach((member, port) -> builder.member(member, "http://127.0.0.1:" + port));
        try (RaftNode node = builder.build()) {
            node.events().subscribe(EventLevel.INFO, 1000, event -> onEvent(node, event));
            node.start();
            node.terminated().join();
        }
    }

    /** Maps ids to ports. This server has the given id, and the other ports get the remaining ids in order. */
    static SortedMap<Long, String> portsById(String... args) {
        SortedMap<Long, String> ports = new TreeMap<>();
        long own = Long.parseLong(args[0]);
        ports.put(own, args[1]);
        long next = 1;
        for (String port : List.of(args).subList(2, args.length)) {
            if (next == own) {
                next++;
            }
            ports.put(next++, port);
        }
        return ports;
    }

    /** Runs on the subscription's own thread, so it may block. */
    private static void onEvent(RaftNode node, RaftEvent event) {
        if (event instanceof RoleEvent.LeaderElected elected) {
            System.out.println("node " + elected.leader().value() + " leads in term " + elected.term());
            if (elected.leader().equals(event.nodeId())) {
                writeTenKeys(node);
            }
        }
    }

    private static void writeTenKeys(RaftNode node) {
        try {
            for (int i = 0; i < 10; i++) {
                node.propose(("key" + i + "=value" + i).getBytes(UTF_8)).get();
            }
        } catch (ExecutionException e) {
            System.out.println("not all keys are written: " + e.getMessage()); // the next leader writes them again
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the node is being closed
        }
    }
}
