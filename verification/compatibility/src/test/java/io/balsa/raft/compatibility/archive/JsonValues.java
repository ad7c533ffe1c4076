package io.balsa.raft.compatibility.archive;

import io.balsa.raft.StateMachine;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.TypedStateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/** A typed service in memory. Its commands and results have the JSON values that the library levels read or write differently. */
final class JsonValues extends TypedStateMachine<JsonValues.Deposit, JsonValues.Receipt, String, String>
        implements Application {

    record Account(String id) {}

    record Deposit(String account, double amount, Map<Locale, String> labels, Optional<JsonNode> document) {}

    record Receipt(Map<Account, Double> amounts, Optional<String> memo) {}

    record Journal(List<String> lines, Map<String, Double> balances) {}

    private final State<Journal> journal =
            state(new Journal(new ArrayList<>(), new TreeMap<>()), JacksonCodec.of(Journal.class));

    JsonValues() {
        super(JacksonCodec.protocol(Deposit.class, Receipt.class, String.class, String.class));
    }

    @Override
    public StateMachine machine() {
        return this;
    }

    @Override
    public List<byte[]> round(long number) {
        return Texts.commands(
                "{\"account\":\"zoë\",\"amount\":12.5,\"labels\":{},\"document\":[" + number + "]}",
                "{\"account\":\"script\",\"amount\":1,\"labels\":{\"zh_TW_#Hant\":\"a\"},\"document\":1}",
                "{\"account\":\"absent\",\"amount\":0.5,\"labels\":{}}");
    }

    @Override
    public List<byte[]> sequel() {
        return Texts.commands("{\"account\":\"absent\",\"amount\":0.25,\"labels\":{},\"document\":\"sequel\"}");
    }

    @Override
    protected Receipt execute(Deposit deposit) {
        double balance = journal.get().balances().merge(deposit.account(), deposit.amount(), Double::sum);
        List<String> scripts =
                deposit.labels().keySet().stream().map(Locale::getScript).toList();
        journal.get()
                .lines()
                .add(deposit.account() + " has " + Double.toHexString(balance) + ", scripts " + scripts + ", document "
                        + deposit.document());
        return new Receipt(Map.of(new Account(deposit.account()), deposit.amount()), Optional.empty());
    }

    @Override
    protected String read(String query) {
        return String.join("\n", state());
    }

    @Override
    public List<String> state() {
        return List.copyOf(journal.get().lines());
    }
}
