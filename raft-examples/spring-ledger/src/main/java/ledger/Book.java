package ledger;

import java.util.TreeMap;

/** The business logic: account balances in cents. */
record Book(TreeMap<String, Long> balances) {

    sealed interface Entry {}

    record Deposit(String account, long cents) implements Entry {}

    record Transfer(String from, String to, long cents) implements Entry {}

    record CollectFees() implements Entry {}

    Book() {
        this(new TreeMap<>());
    }

    /** Returns whether the entry was accepted. */
    boolean post(Entry entry) {
        if (entry instanceof Deposit deposit) {
            return credit(deposit.account(), deposit.cents());
        }
        Transfer transfer = entry instanceof Transfer given ? given : new Transfer("fees", "bank", balance("fees"));
        if (balance(transfer.from()) < transfer.cents() || !credit(transfer.to(), transfer.cents())) {
            return false;
        }
        balances.merge(transfer.from(), -transfer.cents(), Long::sum);
        return true;
    }

    long balance(String account) {
        return account == null ? 0 : balances.getOrDefault(account, 0L);
    }

    private boolean credit(String account, long cents) {
        if (account == null || cents <= 0 || cents > Long.MAX_VALUE - balance(account)) {
            return false;
        }
        balances.merge(account, cents, Long::sum);
        return true;
    }
}
