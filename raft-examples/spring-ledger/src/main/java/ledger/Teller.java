package ledger;

import io.balsa.raft.remote.RaftClient;
import ledger.Book.Deposit;

/** A remote client that makes a deposit and prints the balance. Arguments: any node's endpoint, account, cents. */
class Teller {

    public static void main(String[] args) {
        try (RaftClient client = RaftClient.of("ledger", args[0])) {
            var ledger = client.typed(Ledger.PROTOCOL);
            ledger.propose(new Deposit(args[1], Long.parseLong(args[2]))).join();
            System.out.println("balance: " + ledger.read(args[1]).join());
        }
    }
}
