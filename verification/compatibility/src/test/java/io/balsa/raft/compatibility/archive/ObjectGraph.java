package io.balsa.raft.compatibility.archive;

import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIdentityReference;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import io.balsa.raft.StateMachine;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import kotlin.Metadata;

/** A typed service whose state has object ids and untyped documents. One of its commands is a Kotlin {@code object}. */
final class ObjectGraph extends TypedStateMachine<ObjectGraph.Change, Integer, String, String> implements Application {

    sealed interface Change {}

    /** The document decodes to other classes than were encoded. */
    record Place(Object document) implements Change {}

    /** The class that Kotlin's compiler makes of {@code object AddCustomer : Change}. */
    @Metadata
    static final class AddCustomer implements Change {
        public static final AddCustomer INSTANCE = new AddCustomer();

        private AddCustomer() {}
    }

    record Address(String city, UUID id) {}

    @JsonIdentityInfo(generator = ObjectIdGenerators.PropertyGenerator.class, property = "id")
    static final class Customer {
        int id;
        int orders;
    }

    record Order(@JsonIdentityReference(alwaysAsId = true) Customer customer, Object document) {}

    record Shop(List<Customer> customers, List<Order> orders) {}

    private static final Protocol<Change, Integer, String, String> PROTOCOL =
            JacksonCodec.protocol(Change.class, Integer.class, String.class, String.class);

    private final State<Shop> shop = state(new Shop(new ArrayList<>(), new ArrayList<>()), JacksonCodec.of(Shop.class));

    ObjectGraph() {
        super(PROTOCOL);
    }

    @Override
    public StateMachine machine() {
        return this;
    }

    @Override
    public List<byte[]> round(long number) {
        return encode(AddCustomer.INSTANCE, new Place(Map.of(7, new Address("Oslo", new UUID(1, number)))));
    }

    @Override
    public List<byte[]> sequel() {
        return encode(new Place("sequel"));
    }

    private static List<byte[]> encode(Change... changes) {
        return Stream.of(changes).map(PROTOCOL.commands()::encode).toList();
    }

    /** The first customer places every order, so each order shows whether it still refers to that object. */
    @Override
    protected Integer execute(Change change) {
        List<Customer> customers = shop.get().customers();
        return switch (change) {
            case AddCustomer _ -> {
                Customer customer = new Customer();
                customer.id = customers.size();
                customers.add(customer);
                yield customer.id;
            }
            case Place(Object document) -> {
                shop.get().orders().add(new Order(customers.getFirst(), document));
                yield ++customers.getFirst().orders;
            }
        };
    }

    @Override
    protected String read(String query) {
        return String.join("\n", state());
    }

    @Override
    public List<String> state() {
        Stream<String> orders = shop.get().orders().stream()
                .map(order -> "one of " + order.customer().orders + " orders: " + order.document());
        return Stream.concat(Stream.of(shop.get().customers().size() + " customers"), orders)
                .toList();
    }
}
