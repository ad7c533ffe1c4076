package io.balsa.raft.testkit.linearizability;

import io.balsa.raft.testkit.draws.Draws;
import io.balsa.raft.testkit.linearizability.RegisterModel.Cas;
import io.balsa.raft.testkit.linearizability.RegisterModel.Delete;
import io.balsa.raft.testkit.linearizability.RegisterModel.Get;
import io.balsa.raft.testkit.linearizability.RegisterModel.Input;
import io.balsa.raft.testkit.linearizability.RegisterModel.Output;
import io.balsa.raft.testkit.linearizability.RegisterModel.Put;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Generates linearizable register histories. Each operation takes effect at one instant between its invocation and its
 * return. An operation with an unknown outcome takes effect at any time after its invocation, or never.
 */
final class AtomicRegisters {

    private final Draws draws;
    private final Shape shape;
    private final RegisterMap store = new RegisterMap();
    private final List<Client> clients = new ArrayList<>();
    private final List<Input> delayedRequests = new ArrayList<>();
    private final List<Operation<Input, Output>> history = new ArrayList<>();
    private long now;
    private long valueCount;

    /**
     * The parameters of a history.
     *
     * @param values the number of distinct values; 0 makes every value unique
     * @param unknownShare the probability that an operation's outcome is unknown
     */
    record Shape(int clients, int keys, int values, double unknownShare) {}

    private static final class Client {
        private final String name;
        private Optional<Input> request = Optional.empty();
        private Optional<Output> response = Optional.empty();
        private long begin;

        Client(String name) {
            this.name = name;
        }
    }

    AtomicRegisters(Draws draws, Shape shape) {
        this.draws = draws;
        this.shape = shape;
        for (int i = 0; i < shape.clients; i++) {
            clients.add(new Client("c" + i));
        }
    }

    /** Runs until this many operations have ended, with or without a response. Those still pending get unknown outcomes. */
    List<Operation<Input, Output>> run(int operations) {
        while (history.size() < operations) {
            now++;
            if (!delayedRequests.isEmpty() && draws.chance(0.02)) {
                var _ = store.apply(delayedRequests.remove(draws.nextInt(delayedRequests.size())));
            }
            act(clients.get(draws.nextInt(clients.size())));
        }
        for (Client client : clients) {
            if (client.request.isPresent()) {
                client.response = Optional.empty();
                end(client, Operation.NEVER);
            }
        }
        return history;
    }

    private void act(Client client) {
        if (client.request.isEmpty()) {
            client.request = Optional.of(randomRequest());
            client.begin = now;
        } else if (client.response.isPresent()) {
            end(client, now);
        } else if (draws.chance(shape.unknownShare)) {
            if (draws.nextBoolean()) {
                delayedRequests.add(client.request.get());
            }
            end(client, Operation.NEVER);
        } else {
            client.response = Optional.of(store.apply(client.request.get()));
        }
    }

    private void end(Client client, long end) {
        history.add(new Operation<>(
                client.name, client.request.orElseThrow(), client.response, client.begin, end, client.begin, end));
        client.request = Optional.empty();
        client.response = Optional.empty();
    }

    private Input randomRequest() {
        String key = "k" + draws.nextInt(shape.keys);
        return switch (draws.nextInt(8)) {
            case 0 -> new Delete(key);
            case 1 -> new Cas(key, draws.nextBoolean() ? store.read(key) : Optional.empty(), Optional.of(value()));
            case 2, 3 -> new Put(key, value());
            default -> new Get(key);
        };
    }

    private String value() {
        return "v" + (shape.values == 0 ? ++valueCount : draws.nextInt(shape.values));
    }
}
