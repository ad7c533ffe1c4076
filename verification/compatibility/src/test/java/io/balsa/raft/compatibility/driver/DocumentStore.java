package io.balsa.raft.compatibility.driver;

import io.balsa.raft.RaftNode;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.TypedStateMachine;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A service of the second release. Its initial state, commands and replies decode to other classes than were encoded,
 * but every node decodes them alike.
 */
public final class DocumentStore extends TypedStateMachine<DocumentStore.Put, Long, String, Object> {

    record Put(String key, Object document) {}

    record Address(String city, UUID id) {}

    record Store(Map<String, Object> documents, Collection<String> keys) {}

    private static final Protocol<Put, Long, String, Object> JSON =
            JacksonCodec.protocol(Put.class, Long.class, String.class, Object.class);
    private static final Protocol<Put, Long, String, Object> PROTOCOL =
            new Protocol<>(JSON.commands(), JSON.results(), JSON.queries(), JacksonCodec.of(Object.class));

    private final State<Store> store =
            state(new Store(new HashMap<>(Map.of("version", 1L)), new HashSet<>()), JacksonCodec.of(Store.class));

    private DocumentStore() {
        super(PROTOCOL);
    }

    /** Runs a single node in the given directory twice: to store a document and take a snapshot, then to read it. */
    public static void main(String[] args) {
        UUID id = new UUID(1, 2);
        try (RaftNode node = start(args[0])) {
            PROTOCOL.client(node)
                    .propose(new Put("ann", Map.of(7, new Address("Oslo", id))))
                    .join();
            node.snapshots().trigger().join();
        }
        try (RaftNode node = start(args[0])) {
            Object reply = PROTOCOL.client(node).read("ann").join();
            if (!reply.equals(List.of(2, Map.of("7", Map.of("city", "Oslo", "id", id.toString()))))) {
                throw new AssertionError("found " + reply);
            }
        }
        System.out.println("ok");
    }

    private static RaftNode start(String directory) {
        RaftNode node = RaftNode.builder()
                .cluster("documents")
                .id(1)
                .member(1, "one")
                .stateMachine(new DocumentStore())
                .storage(FileStorage.open(Path.of(directory, "raft")))
                .transport(new LocalNetwork(1).transport())
                .build();
        node.start();
        node.awaitLeader().join();
        return node;
    }

    @Override
    protected Long execute(Put put) {
        store.get().documents().put(put.key(), put.document());
        store.get().keys().add(put.key());
        return (long) store.get().keys().size();
    }

    @Override
    protected Object read(String key) {
        return List.of(
                (long) store.get().documents().size(), store.get().documents().getOrDefault(key, ""));
    }
}
