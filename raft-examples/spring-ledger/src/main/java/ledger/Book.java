package ledger;

import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The business logic: account balances in cents. */
record Book(Function<String, Optional<Long>> load, BiConsumer<String, Long> store) {

    sealed interface Entry {}

    record Deposit(String account, long cents) implements Entry {}

    record Transfer(String from, String to, long cents) implements Entry {}

    record CollectFees() implements Entry {}

    /** Returns whether the entry was accepted. */
    boolean post(Entry entry) {
        if (entry instanceof Deposit deposit) {
            return credit(deposit.account(), deposit.cents());
        }
        Transfer transfer = entry instanceof Transfer given ? given : new Transfer("fees", "bank", balance("fees"));
        if (balance(transfer.from()) < transfer.cents() || !credit(transfer.to(), transfer.cents())) {
            return false;
        }
        store.accept(transfer.from(), balance(transfer.from()) - transfer.cents());
        return true;
    }

    long balance(String account) {
        return account == null ? 0 : load.apply(account).orElse(0L);
    }

    private boolean credit(String account, long cents) {
        if (account == null || cents <= 0 || cents > Long.MAX_VALUE - balance(account)) {
            return false;
        }
        store.accept(account, balance(account) + cents);
        return true;
    }
}
