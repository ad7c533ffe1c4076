package io.balsa.raft.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.rocksdb.RocksBatch;
import io.balsa.raft.rocksdb.RocksCommands;
import io.balsa.raft.rocksdb.RocksView;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.rocksdb.RocksDBException;

/** {@link Ledger} on RocksDB. Journal keys sort before account names. */
final class RocksLedger implements RocksCommands {

    @Override
    public byte[] apply(RocksBatch batch, Command command) throws RocksDBException {
        Transfer transfer = Transfer.parse(command.buffer());
        if (!transfer.from().equals(Transfer.BANK) && balance(batch, transfer.from()) < transfer.amount()) {
            return "insufficient funds".getBytes(UTF_8);
        }
        batch.put(transfer.from().getBytes(UTF_8), encode(balance(batch, transfer.from()) - transfer.amount()));
        batch.put(transfer.to().getBytes(UTF_8), encode(balance(batch, transfer.to()) + transfer.amount()));
        batch.put(encode(command.index()), command.data());
        return "ok".getBytes(UTF_8);
    }

    static Map<String, Long> balances(RocksView view) throws RocksDBException {
        Map<String, Long> balances = new TreeMap<>();
        view.scan(new byte[] {1}, (key, value) -> {
            balances.put(new String(key, UTF_8), ByteBuffer.wrap(value).getLong());
            return true;
        });
        return balances;
    }

    private static long balance(RocksView view, String name) throws RocksDBException {
        return view.get(name.getBytes(UTF_8))
                .map(value -> ByteBuffer.wrap(value).getLong())
                .orElse(0L);
    }

    private static byte[] encode(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
