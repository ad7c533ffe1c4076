package io.balsa.raft.examples.kvstore.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.kvstore.state.KvResult.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("KvExpiryTest: A key with a time to live")
class KvExpiryTest {

    private static final Bytes VALUE = Bytes.utf8("1");

    private final Replica replica = new Replica();

    @Test
    @DisplayName("expires by the log's time, regardless of any local clock")
    void expiresByLogTime() {
        replica.applyAt(1_000, new KvCommand.PutExpiring("k", 500, VALUE));

        replica.tickAt(1_499);
        assertThat(replica.machine.value("k")).contains(VALUE);
        assertThat(ttl("k")).hasValue(1);

        replica.tickAt(1_500);
        assertThat(replica.machine.value("k")).isEmpty();
        assertThat(replica.machine.summary()).isEqualTo(new KvSummary(0, 0, 0, 1_500));
    }

    @Test
    @DisplayName("does not live longer because a new leader's clock is behind")
    void timeNeverGoesBack() {
        replica.applyAt(10_000, new KvCommand.PutExpiring("old", 100, VALUE));
        replica.tickAt(10_100);

        replica.applyAt(2_000, new KvCommand.PutExpiring("new", 100, VALUE));

        assertThat(replica.machine.now()).isEqualTo(10_100);
        assertThat(replica.machine.value("old")).isEmpty();
        assertThat(ttl("new")).hasValue(100);
    }

    @Test
    @DisplayName("is absent for every command that is stamped with its expiry time")
    void isAbsentAtItsExpiryTime() {
        replica.applyAt(0, new KvCommand.PutExpiring("k", 10, VALUE));

        assertThat(replica.applyAt(10, new KvCommand.Delete("k"))).isEqualTo(KvResult.of(Status.ABSENT));
        replica.applyAt(10, new KvCommand.PutExpiring("k", 10, VALUE));
        assertThat(replica.applyAt(20, new KvCommand.CompareAndSet("k", Optional.empty(), Optional.of(VALUE))))
                .isEqualTo(KvResult.of(Status.DONE));
        replica.applyAt(20, new KvCommand.PutExpiring("n", 10, Bytes.utf8("41")));
        assertThat(replica.applyAt(30, new KvCommand.Increment("n", 1)))
                .isEqualTo(KvResult.of(Status.DONE, Bytes.utf8("1")));
    }

    @Test
    @DisplayName("loses its expiry after a plain put, a compare-and-set, or an expire command with 0")
    void losesItsExpiryWhenOverwritten() {
        for (String key : List.of("put", "swapped", "told")) {
            replica.applyAt(0, new KvCommand.PutExpiring(key, 10, VALUE));
        }

        replica.applyAt(5, new KvCommand.Put("put", VALUE));
        replica.applyAt(5, new KvCommand.CompareAndSet("swapped", Optional.of(VALUE), Optional.of(VALUE)));
        replica.applyAt(5, new KvCommand.Expire("told", 0));
        replica.tickAt(1_000_000);

        assertThat(replica.machine.summary()).isEqualTo(new KvSummary(3, 0, 3, 1_000_000));
        assertThat(replica.machine.nextDue()).isEqualTo(KvEntry.NEVER);
    }

    @Test
    @DisplayName("keeps its expiry when it is incremented, and gets a new one from an expire command")
    void incrementKeepsTheExpiry() {
        replica.applyAt(0, new KvCommand.PutExpiring("k", 10, VALUE));

        replica.applyAt(5, new KvCommand.Increment("k", 1));
        assertThat(ttl("k")).hasValue(5);

        assertThat(replica.applyAt(6, new KvCommand.Expire("k", 100))).isEqualTo(KvResult.of(Status.DONE));
        assertThat(ttl("k")).hasValue(100);
        assertThat(replica.applyAt(6, new KvCommand.Expire("none", 100))).isEqualTo(KvResult.of(Status.ABSENT));
    }

    @Test
    @DisplayName("is hidden once it has expired, and is removed from memory in batches of 1,000")
    void isRemovedIncrementally() {
        int all = 2 * KvTable.REMOVED_AT_ONCE + 500;
        for (int i = 0; i < all; i++) {
            replica.applyAt(0, new KvCommand.PutExpiring("k" + i, 10, VALUE));
        }
        replica.apply(new KvCommand.Put("stays", VALUE));

        List<Integer> left = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            replica.tickAt(10);
            left.add(held());
            assertThat(replica.machine.summary()).isEqualTo(new KvSummary(1, 0, 1, 10));
        }

        assertThat(left).containsExactly(1_501, 501, 1, 1);
    }

    private int held() {
        List<String> keys = new ArrayList<>();
        replica.machine.from("").forEachRemaining(entry -> keys.add(entry.getKey()));
        return keys.size();
    }

    @Test
    @DisplayName("expires at the same time after a restore from a snapshot")
    void survivesASnapshot() throws IOException {
        replica.applyAt(1_000, new KvCommand.PutExpiring("k", 500, VALUE));

        Replica restored = Replica.restoredFrom(replica.snapshot());

        assertThat(restored.machine.now()).isEqualTo(1_000);
        assertThat(restored.machine.nextDue()).isEqualTo(1_500);
        restored.tickAt(1_500);
        assertThat(restored.machine.value("k")).isEmpty();
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    @DisplayName("gives the same results and snapshot bytes on every server with the same log, also after a restore")
    void isDeterministic(long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        Replica other = new Replica();
        for (int i = 0; i < 5_000; i++) {
            KvCommand command = RandomCommands.next(random, i);
            assertThat(other.apply(command)).as("%s", command).isEqualTo(replica.apply(command));
            if (random.nextInt(500) == 0) {
                other = Replica.restoredFrom(other.snapshot());
            }
        }

        assertThat(other.snapshot()).isEqualTo(replica.snapshot());
        assertThat(other.machine.summary()).isEqualTo(replica.machine.summary());
    }

    private OptionalLong ttl(String key) {
        return replica.machine.entry(key).orElseThrow().ttlMillis(replica.machine.now());
    }
}
