package io.balsa.raft.compatibility.driver;

import io.balsa.raft.Command;
import io.balsa.raft.RaftNode;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.storage.file.FileStorage;
import io.balsa.raft.transport.LocalNetwork;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A typed service whose state records the encoded bytes of all its results. The results contain the values that the
 * codec's versions encode differently.
 */
public final class TypedBank extends TypedStateMachine<TypedBank.Deposit, TypedBank.Receipt, String, String> {

    record Account(String id) {}

    record Deposit(String account, double amount, Optional<String> memo) {}

    record Receipt(Map<Account, Double> amounts, Optional<String> memo) {}

    record Journal(List<Deposit> deposits, List<String> results) {}

    private static final Protocol<Deposit, Receipt, String, String> PROTOCOL =
            JacksonCodec.protocol(Deposit.class, Receipt.class, String.class, String.class);

    private final State<Journal> journal =
            state(new Journal(new ArrayList<>(), new ArrayList<>()), JacksonCodec.of(Journal.class));

    private TypedBank() {
        super(PROTOCOL);
    }

    /**
     * Runs a single node in the given directory. It checks that its state is the one that the previous run ended with, and then
     * makes a deposit before and after a snapshot.
     */
    @SuppressWarnings("FloatingPointLiteralPrecision") // JDK 17 prints these with other digits than later ones
    public static void main(String[] args) throws IOException {
        Path expected = Path.of(args[0], "state.txt");
        try (RaftNode node = RaftNode.builder()
                .cluster("bank")
                .id(1)
                .member(1, "one")
                .stateMachine(new TypedBank())
                .storage(FileStorage.open(Path.of(args[0], "raft")))
                .transport(new LocalNetwork(1).transport())
                .build()) {
            node.start();
            node.awaitLeader().join();
            var bank = PROTOCOL.client(node);
            String found = bank.read("").join();
            if (Files.exists(expected) && !found.equals(Files.readString(expected))) {
                throw new AssertionError("expected " + Files.readString(expected) + ", but found " + found);
            }
            bank.propose(new Deposit("ann", 1e23, Optional.empty())).join();
            node.snapshots().trigger().join();
            bank.propose(new Deposit("bob", 2e23, Optional.empty())).join();
            Files.writeString(expected, bank.read("").join());
        }
        System.out.println("ok");
    }

    @Override
    public byte[] apply(Command command) {
        byte[] result = super.apply(command);
        journal.get().results().add(new String(result, StandardCharsets.UTF_8));
        return result;
    }

    @Override
    protected Receipt execute(Deposit deposit) {
        journal.get().deposits().add(deposit);
        return new Receipt(Map.of(new Account(deposit.account()), deposit.amount()), deposit.memo());
    }

    @Override
    protected String read(String query) {
        return journal.get().toString();
    }
}
