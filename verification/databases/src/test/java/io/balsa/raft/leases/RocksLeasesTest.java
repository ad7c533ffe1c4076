package io.balsa.raft.leases;

import static io.balsa.raft.TimedStateMachine.NO_DEADLINE;

import io.balsa.raft.rocksdb.RocksBatch;
import io.balsa.raft.rocksdb.RocksService;
import io.balsa.raft.rocksdb.RocksStateMachine;
import io.balsa.raft.rocksdb.RocksView;
import io.balsa.raft.rocksdb.TimedRocksCommands;
import io.balsa.raft.typed.Codec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.rocksdb.RocksDBException;

/** Deadlines and watches in a RocksDB cluster. */
@Tag("long")
final class RocksLeasesTest extends LeasesContract<RocksStateMachine> {

    private static final long ENDED = NO_DEADLINE;

    @Override
    RocksStateMachine stateMachine(long node, Path path) {
        return new Leases(node).stateMachine(path);
    }

    private final class Leases extends RocksService<Long, Long, String, Long> implements TimedRocksCommands {

        private final long node;

        Leases(long node) {
            super(PROTOCOL);
            this.node = node;
        }

        /** A lease's key is its deadline, so it sorts before {@link #ENDED}. Its value counts the leases that share it. */
        @Override
        protected Long execute(RocksBatch batch, Long millis) throws RocksDBException {
            obey(node, millis);
            if (millis < 0) {
                return 0L;
            }
            long deadline = batch.time() + millis;
            add(batch, deadline, 1);
            return deadline;
        }

        @Override
        protected Long read(RocksView view, String query) throws RocksDBException {
            if (!query.equals("live")) {
                return number(view, ENDED);
            }
            long[] live = {0};
            view.scan(new byte[0], (key, value) -> {
                live[0] +=
                        Codec.int64().decode(key) == ENDED ? 0 : Codec.int64().decode(value);
                return true;
            });
            return live[0];
        }

        @Override
        public boolean isRenewal(ByteBuffer command) {
            return true;
        }

        @Override
        public long nextDeadline(RocksView view) throws RocksDBException {
            long[] first = {NO_DEADLINE};
            view.scan(new byte[0], (key, value) -> {
                first[0] = Codec.int64().decode(key);
                return false;
            });
            return first[0];
        }

        @Override
        public void advance(RocksBatch batch, long now) throws RocksDBException {
            long deadline = nextDeadline(batch);
            if (deadline <= now) {
                add(batch, deadline, -1);
                batch.put(Codec.int64().encode(ENDED), Codec.int64().encode(batch.time()));
            }
        }

        private static void add(RocksBatch batch, long key, long amount) throws RocksDBException {
            long sum = number(batch, key) + amount;
            if (sum == 0) {
                batch.delete(Codec.int64().encode(key));
            } else {
                batch.put(Codec.int64().encode(key), Codec.int64().encode(sum));
            }
        }

        private static long number(RocksView view, long key) throws RocksDBException {
            return view.get(Codec.int64().encode(key))
                    .map(Codec.int64()::decode)
                    .orElse(0L);
        }
    }
}
