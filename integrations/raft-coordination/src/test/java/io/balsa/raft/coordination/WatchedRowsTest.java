package io.balsa.raft.coordination;

import static io.balsa.raft.coordination.Operation.ANY_REVISION;
import static io.balsa.raft.coordination.Operation.NO_LEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Levels;
import io.balsa.raft.internal.shared.adapter.ReadSet;
import io.balsa.raft.internal.shared.call.Call;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WatchedRowsTest {

    private static final List<String> NAMES = List.of("a", "a/", "a/a", "a/a/b", "a/b", "a0", "b", "b\uffff", "c");
    private static final int LEASES = 4;
    private static final int NUMBERS = 4;

    private final CoordinationStateMachine machine = new CoordinationStateMachine();
    private final List<Watcher> watchers = new ArrayList<>();
    private long index;
    private long time = 1;

    /** A query that is evaluated again only when it is woken. */
    private final class Watcher {
        final Query query;
        final ReadSet reads = new ReadSet(machine, () -> isWoken = true);
        boolean isWoken;
        byte[] answer;

        Watcher(Query query) {
            this.query = query;
            evaluate();
        }

        void evaluate() {
            isWoken = false;
            answer = reads.collect(() -> machine.query(query.encode()));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void noWatchMissesAChange(long seed) throws IOException {
        Random random = new Random(seed);
        watch(new Query.Scan(""));
        NAMES.forEach(name -> watch(new Query.Get(name), new Query.Scan(name), new Query.HolderOf(name)));
        for (int request = 0; request < LEASES * NUMBERS; request++) {
            watch(new Query.RequestStatus(1 + request / NUMBERS, 1 + request % NUMBERS));
        }
        byte[] snapshot = snapshot();

        for (int step = 0; step < 600; step++) {
            time += random.nextInt(60);
            switch (random.nextInt(40)) {
                case 0 -> snapshot = snapshot();
                case 1 -> machine.restore(new ByteArrayInputStream(snapshot));
                case 2, 3, 4 -> machine.advance(time);
                default -> run(operation(random));
            }

            for (Watcher watcher : watchers) {
                if (watcher.isWoken) {
                    watcher.evaluate();
                }
                assertThat(watcher.answer).as("%s", watcher.query).isEqualTo(machine.query(watcher.query.encode()));
            }
        }
    }

    private static Operation operation(Random random) {
        long lease = 1L + random.nextInt(LEASES);
        long number = 1L + random.nextInt(NUMBERS);
        String name = NAMES.get(random.nextInt(NAMES.size()));
        return switch (random.nextInt(16)) {
            case 0, 1, 2 -> new Operation.Grant(lease, 1000);
            case 3 -> new Operation.Renew(lease);
            case 4 -> new Operation.Revoke(lease);
            case 5 -> new Operation.EndRenewals(lease);
            case 6, 7 -> new Operation.Put(name, "", random.nextBoolean() ? lease : NO_LEASE, ANY_REVISION);
            case 8 -> new Operation.Put(name, "", NO_LEASE, 0);
            case 9 -> new Operation.Delete(name, ANY_REVISION);
            case 10 -> new Operation.Release(lease, number);
            default -> new Operation.Acquire(lease, number, NAMES.get(random.nextInt(2)), "");
        };
    }

    @Test
    void aPutWakesOnlyTheWatchesOfItsKeyAndPrefixes() {
        NAMES.forEach(name -> watch(new Query.Get(name), new Query.Scan(name), new Query.HolderOf(name)));

        run(new Operation.Put("a/a", "", NO_LEASE, ANY_REVISION));

        assertThat(woken())
                .containsExactly(
                        new Query.Scan("a"), new Query.Scan("a/"), new Query.Get("a/a"), new Query.Scan("a/a"));
    }

    @Test
    void aReleaseWakesOnlyTheNextWaiterAndARenewalNone() {
        for (long lease = 1; lease <= LEASES; lease++) {
            run(new Operation.Grant(lease, 1000));
            run(new Operation.Acquire(lease, 1, "lock", ""));
        }
        watch(new Query.RequestStatus(2, 1), new Query.RequestStatus(3, 1), new Query.RequestStatus(4, 1));

        run(new Operation.Renew(3));
        run(new Operation.Release(1, 1));

        assertThat(woken()).containsExactly(new Query.RequestStatus(2, 1));
    }

    private void watch(Query... queries) {
        for (Query query : queries) {
            watchers.add(new Watcher(query));
        }
    }

    private List<Query> woken() {
        return watchers.stream()
                .filter(one -> one.isWoken)
                .map(one -> one.query)
                .toList();
    }

    private void run(Operation operation) {
        var _ = Call.ofCommand(Levels.LATEST_LIBRARY).run(() -> machine.execute(operation, ++index, time));
    }

    private byte[] snapshot() throws IOException {
        return CoordinationStateMachineTest.bytesOf(machine.snapshot().orElseThrow());
    }
}
