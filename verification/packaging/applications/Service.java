import io.balsa.raft.RaftNode;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import io.balsa.raft.storage.MemoryStorage;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.typed.Codec;

/** Uses the parts of Balsa that need Jetty and Jackson. */
public final class Service {

    public record Order(String item) {}

    public static void main(String[] args) {
        try (LocalNetwork network = new LocalNetwork(1);
                RaftNode node = RaftNode.builder()
                        .cluster("shop")
                        .id(1)
                        .member(1, "1")
                        .stateMachine(command -> command.data())
                        .storage(new MemoryStorage())
                        .transport(network.transport())
                        .build();
                RaftEndpoint endpoint = RaftEndpoint.builder(node).admin().start();
                RaftClient client = RaftClient.of("shop", endpoint.uri().toString())) {
            node.start();
            use(client);
        }
    }

    /** Needs a state machine that returns each command. */
    static void use(RaftClient client) {
        Codec<Order> codec = JacksonCodec.of(Order.class);
        Order order = new Order("tea");
        expect(order, codec.decode(client.group(0).propose(codec.encode(order)).join().result()));
        expect(true, client.group(0).admin().status(client.endpoints().get(0)).has("term"));
    }

    static void expect(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new AssertionError("expected " + expected + ", but found " + actual);
        }
    }
}
