package ledger;

import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.TreeMap;
import ledger.Book.Entry;

/** The state machine, which keeps the book's balances in a table. */
final class Accounts extends TypedStateMachine<Entry, Boolean, String, Long> {

    private final StateTable<String, Long> balances =
            declareTable("balances", JacksonCodec.canonical(String.class), Codec.int64());
    private final Book book = new Book(balances::get, balances::put);

    Accounts() {
        super(Ledger.PROTOCOL);
    }

    @Override
    protected Boolean execute(Entry entry) {
        return book.post(entry);
    }

    @Override
    protected Long read(String account) {
        return book.balance(account);
    }

    // A new service needs nothing below. It reads the snapshots of releases in which this example kept a map.

    record OldBook(TreeMap<String, Long> balances) {}

    private final State<OldBook> old = state(new OldBook(new TreeMap<>()), JacksonCodec.of(OldBook.class));

    @Override
    public void restore(InputStream in) throws IOException {
        super.restore(in);
        old.get().balances().forEach(balances::put);
        old.get().balances().clear();
    }
}
