package io.balsa.raft.compatibility.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.StateMachine;
import io.balsa.raft.rocksdb.RocksCommands;
import io.balsa.raft.rocksdb.RocksStateMachine;
import io.balsa.raft.rocksdb.RocksView;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.IOException;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import org.rocksdb.RocksDBException;

/**
 * A {@link Server} on tables or RocksDB, with a command that fails after its writes. It needs the seventh release.
 *
 * <p>{@code open N} adds the row {@code open-N}. {@code fail N} removes that row, adds {@code failed-N}, and throws. Both add 1 to the row
 * {@code count} and N to the sum, which is the declared state beside a table, and a row in RocksDB. A result is the count and the sum.
 */
public final class LateFailures implements Counters.Version {

    /** The query for a line {@code KEY=VALUE} for each row, in the order of the keys, and last for the sum. */
    public static final String ROWS = "rows";

    /** The query for the number of commands that have failed in this process, replayed ones included. */
    public static final String FAILURES = "failures";

    private static final String COUNT = "count";
    private static final String SUM = "sum";

    private final AtomicLong failures = new AtomicLong();

    private LateFailures() {}

    /** Takes the arguments of {@link Server}. */
    public static void main(String[] args) throws IOException {
        Server.run(args, new LateFailures());
    }

    @Override
    public StateMachine inMemory(StateMachine counters, ToLongFunction<String> reader) {
        return new InTables();
    }

    @Override
    public RocksCommands inRocks(RocksCommands counters) {
        return (batch, command) -> {
            String text = new String(command.data(), UTF_8);
            long number = numberOf(text);
            long count = Counters.get(batch, bytes(COUNT)) + 1;
            long sum = Counters.get(batch, bytes(SUM)) + number;
            batch.put(bytes(COUNT), bytes(count));
            batch.put(bytes(SUM), bytes(sum));
            if (text.startsWith("fail")) {
                batch.delete(bytes("open-" + number));
                batch.put(bytes("failed-" + number), bytes(number));
                throw failure();
            }
            batch.put(bytes("open-" + number), bytes(number));
            return bytes(count + " " + sum);
        };
    }

    @Override
    public byte[] query(StateMachine machine, byte[] query, ToLongFunction<String> reader) {
        if (new String(query, UTF_8).equals(FAILURES)) {
            return bytes(failures.get());
        }
        return machine instanceof RocksStateMachine rocks
                ? bytes(rocks.query(LateFailures::rowsOf))
                : ((InTables) machine).query(query);
    }

    private static String rowsOf(RocksView view) throws RocksDBException {
        StringJoiner lines = new StringJoiner("\n");
        view.scan(new byte[0], (key, value) -> {
            lines.add(new String(key, UTF_8) + "=" + new String(value, UTF_8));
            return true;
        });
        return lines.toString();
    }

    private CommandFailedException failure() {
        failures.incrementAndGet();
        return new CommandFailedException(FailingCounters.CODE, "this command fails after its writes", null);
    }

    private static long numberOf(String command) {
        return Long.parseLong(command.substring(command.indexOf(' ') + 1));
    }

    private static byte[] bytes(Object value) {
        return value.toString().getBytes(UTF_8);
    }

    private final class InTables extends TypedStateMachine<String, String, String, String> {

        private final State<Long> sum = state(0L, Codec.int64());
        private final StateTable<String, Long> rows = declareTable("rows", Codec.utf8(), Codec.int64());

        InTables() {
            super(new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.utf8()));
        }

        @Override
        protected String execute(String command) {
            long number = numberOf(command);
            long count = rows.get(COUNT).orElse(0L) + 1;
            rows.put(COUNT, count);
            sum.set(sum.get() + number);
            if (command.startsWith("fail")) {
                rows.remove("open-" + number);
                rows.put("failed-" + number, number);
                throw failure();
            }
            rows.put("open-" + number, number);
            return count + " " + sum.get();
        }

        @Override
        protected String read(String query) {
            StringJoiner lines = new StringJoiner("\n");
            for (Map.Entry<String, Long> row : rows) {
                lines.add(row.getKey() + "=" + row.getValue());
            }
            return lines.add(SUM + "=" + sum.get()).toString();
        }
    }
}
