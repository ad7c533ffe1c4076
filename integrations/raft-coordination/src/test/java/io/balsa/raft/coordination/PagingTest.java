package io.balsa.raft.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.coordination.inspect.Inspector;
import io.balsa.raft.typed.ServiceChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PagingTest {

    private static final String LARGEST_VALUE = "v".repeat(Limits.MAX_VALUE_BYTES);

    private final CoordinationStateMachine machine = new CoordinationStateMachine();
    private final Inspector inspector = Inspector.of(new Reads()).orElseThrow();
    private long index;

    private final class Reads implements ServiceChannel {
        @Override
        public CompletableFuture<Applied> propose(byte[] command) {
            throw new AssertionError("a listing sent a command");
        }

        @Override
        public CompletableFuture<byte[]> read(ReadPolicy policy, byte[] query) {
            byte[] page = machine.query(query);
            assertThat(page.length).isLessThan(600 << 10);
            return CompletableFuture.completedFuture(page);
        }
    }

    @Test
    void listsMoreKeysThanFitAnAnswerWhileTheyAreDeleted() {
        List.of("a", "k", "l").forEach(key -> run(new Operation.Put(key, "", 0, 0)));
        for (int i = 0; i < Limits.MAX_ANSWER_KEYS; i++) {
            run(new Operation.Put("k" + (10_000 + i), i < 20 ? LARGEST_VALUE : "", 0, 0));
        }
        List<String> kept = new ArrayList<>();
        List<String> deleted = new ArrayList<>();

        inspector.keys("k", key -> kept.add(key.key()));
        inspector.keys("k", key -> {
            deleted.add(key.key());
            run(new Operation.Delete(key.key(), key.revision()));
        });

        assertThat(kept).hasSize(Limits.MAX_ANSWER_KEYS + 1).isSorted().isEqualTo(deleted);
    }

    @Test
    void listsEveryLeaseUpToTheHighestId() {
        for (int i = 0; i < 2000; i++) {
            run(new Operation.Grant(Long.MAX_VALUE - i, 1000));
        }
        List<Long> ids = new ArrayList<>();

        inspector.leases(lease -> ids.add(lease.id()));

        assertThat(ids).hasSize(2000).isSorted().endsWith(Long.MAX_VALUE);
    }

    @Test
    void listsEachRequestOnceAlsoOfAQueueThatIsLargerThanAPage() {
        for (int lease = 1; lease <= 700; lease++) {
            run(new Operation.Grant(lease, 1000));
            int number = 0;
            for (String lock : List.of("z", "l/3", "l/2", "l/1", "a")) {
                run(new Operation.Acquire(
                        lease, ++number, lock, lock.equals("l/3") && lease < 20 ? LARGEST_VALUE : ""));
            }
        }
        List<Inspector.RequestEntry> requests = new ArrayList<>();

        inspector.requests("l/", requests::add);

        assertThat(requests).map(Inspector.RequestEntry::token).hasSize(2100).doesNotHaveDuplicates();
        assertThat(requests)
                .filteredOn(Inspector.RequestEntry::holds)
                .map(holder -> holder.lock() + " " + holder.lease())
                .containsExactly("l/1 1", "l/2 1", "l/3 1");
    }

    private void run(Operation operation) {
        machine.execute(operation, ++index, 1);
    }
}
