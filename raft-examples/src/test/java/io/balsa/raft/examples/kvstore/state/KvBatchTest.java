package io.balsa.raft.examples.kvstore.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.kvstore.state.KvResult.Status;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("KvBatchTest: Increment, batch and flush")
class KvBatchTest {

    private final Replica replica = new Replica();

    @Test
    @DisplayName("count up and down from an absent key, to the limits of 64 bits")
    void increments() {
        assertThat(increment(5)).isEqualTo(KvResult.of(Status.DONE, Bytes.utf8("5")));
        assertThat(increment(-7)).isEqualTo(KvResult.of(Status.DONE, Bytes.utf8("-2")));
        replica.apply(new KvCommand.Put("n", Bytes.utf8("" + (Long.MAX_VALUE - 1))));
        assertThat(increment(1)).isEqualTo(KvResult.of(Status.DONE, Bytes.utf8("" + Long.MAX_VALUE)));
    }

    @ParameterizedTest(name = "{0} and {1}")
    @CsvSource({
        "12abc,                1, not a whole number",
        "'',                   1, not a whole number",
        "' 1',                 1, not a whole number",
        "1.5,                  1, not a whole number",
        "+1,                   1, not a whole number",
        "٣,                    1, not a whole number",
        "9223372036854775808,  1, not a whole number",
        "9223372036854775807,  1, would not fit",
        "-9223372036854775808, -1, would not fit",
    })
    @DisplayName("refuse to increment a non-number or to overflow, and keep the value")
    void refusesToIncrement(String value, long by, String reason) {
        replica.apply(new KvCommand.Put("n", Bytes.utf8(value)));

        KvResult result = increment(by);

        assertThat(result.status()).isEqualTo(Status.REFUSED);
        assertThat(result.value().flatMap(Bytes::asText))
                .hasValueSatisfying(text -> assertThat(text).contains(reason));
        assertThat(replica.machine.value("n")).contains(Bytes.utf8(value));
    }

    @Test
    @DisplayName("apply a batch's commands in order, so that each sees the effects of the earlier ones")
    void batches() {
        KvResult result = replica.apply(new KvCommand.Batch(List.of(
                new KvCommand.Put("n", Bytes.utf8("1")),
                new KvCommand.Increment("n", 1),
                new KvCommand.Get("n"),
                new KvCommand.Delete("n"),
                new KvCommand.Get("n"))));

        assertThat(KvCodec.decodeAll(result.value().orElseThrow()))
                .containsExactly(
                        KvResult.of(Status.DONE),
                        KvResult.of(Status.DONE, Bytes.utf8("2")),
                        KvResult.of(Status.DONE, Bytes.utf8("2")),
                        KvResult.of(Status.DONE),
                        KvResult.of(Status.ABSENT));
    }

    @Test
    @DisplayName("undo a whole batch if one of its commands is refused")
    void allOrNothing() throws IOException {
        SplittableRandom random = new SplittableRandom(3);
        for (int i = 0; i < 300; i++) {
            replica.apply(RandomCommands.next(random, i));
        }
        replica.apply(new KvCommand.Put("text", Bytes.utf8("x")));
        byte[] before = replica.snapshot();

        KvResult refused = replica.apply(new KvCommand.Batch(List.of(
                new KvCommand.Put("k1", Bytes.utf8("new")),
                new KvCommand.PutExpiring("k1", 5, Bytes.utf8("newer")),
                new KvCommand.Delete("k2"),
                new KvCommand.Expire("k3", 7),
                new KvCommand.Put("brand new", Bytes.utf8("1")),
                new KvCommand.Increment("text", 1))));
        KvResult mismatch = replica.apply(new KvCommand.Batch(List.of(
                new KvCommand.Delete("k1"),
                new KvCommand.CompareAndSet("text", Optional.of(Bytes.utf8("y")), Optional.empty()))));

        assertThat(refused.value().flatMap(Bytes::asText))
                .contains("nothing was changed, because of command 6 of the batch: the value is not a whole number of"
                        + " 64 bits");
        assertThat(mismatch.status()).isEqualTo(Status.REFUSED);
        assertThat(replica.snapshot()).isEqualTo(before);
    }

    @Test
    @DisplayName("refuse a batch whose results exceed the size limit of a value")
    void boundsResults() {
        replica.apply(new KvCommand.Put("k", Bytes.copyOf(new byte[KvCodec.MAX_VALUE_BYTES / 2])));

        KvResult result = replica.apply(new KvCommand.Batch(List.of(new KvCommand.Get("k"), new KvCommand.Get("k"))));

        assertThat(result.status()).isEqualTo(Status.REFUSED);
        assertThat(result.value().flatMap(Bytes::asText))
                .hasValueSatisfying(text -> assertThat(text).contains("too long together"));
    }

    @Test
    @DisplayName("remove all keys, but keep the log time and the client addresses")
    void flushes() {
        replica.applyAt(1_000, new KvCommand.Announce(1, "http://a:1"));
        replica.applyAt(1_000, new KvCommand.PutExpiring("k", 5, Bytes.utf8("1")));
        replica.apply(new KvCommand.Put("l", Bytes.utf8("1")));

        replica.apply(new KvCommand.Flush());

        assertThat(replica.machine.summary()).isEqualTo(new KvSummary(0, 0, 0, 1_000));
        assertThat(replica.machine.nextDue()).isEqualTo(KvEntry.NEVER);
        assertThat(replica.machine.clientAddress(1)).contains("http://a:1");
    }

    private KvResult increment(long by) {
        return replica.apply(new KvCommand.Increment("n", by));
    }
}
