package io.balsa.raft.compatibility.driver;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIdentityReference;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import io.balsa.raft.RaftNode;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.typed.Protocol;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A state of the third release whose parts refer to each other, and which is too large for a snapshot to check all of it first. */
public final class Shop {

    private static final int ORDERS = 20_000;
    private static final Protocol<Integer, Integer, Integer, Integer> PROTOCOL =
            JacksonCodec.protocol(Integer.class, Integer.class, Integer.class, Integer.class);

    @JsonIdentityInfo(generator = ObjectIdGenerators.PropertyGenerator.class, property = "id")
    static final class Customer {
        int id;
    }

    static final class Order {
        @JsonIdentityReference(alwaysAsId = true)
        Customer customer = new Customer();
    }

    private final List<Customer> customers = new ArrayList<>();
    private final List<Order> orders = new ArrayList<>();

    private Shop() {}

    /** Runs a single node in the given directory, adds orders and takes a snapshot. */
    public static void main(String[] args) {
        try (RaftNode node = RaftNode.builder()
                .cluster("shop")
                .id(1)
                .member(1, "one")
                .stateMachine(PROTOCOL.stateMachine(
                        new Shop(),
                        JacksonCodec.of(Shop.class),
                        Shop::add,
                        (shop, order) -> shop.orders.get(order).customer.id))
                .storage(FileStorage.open(Path.of(args[0], "raft")))
                .transport(new LocalNetwork(1).transport())
                .build()) {
            node.start();
            node.awaitLeader().join();
            PROTOCOL.client(node).propose(ORDERS).join();
            node.snapshots().trigger().join();
        }
        System.out.println("ok");
    }

    private int add(int count) {
        for (int i = 0; i < count; i++) {
            Customer customer = new Customer();
            customer.id = customers.size();
            customers.add(customer);
            Order order = new Order();
            order.customer = customers.get(customer.id * 7 / 11);
            orders.add(order);
        }
        return orders.size();
    }
}
