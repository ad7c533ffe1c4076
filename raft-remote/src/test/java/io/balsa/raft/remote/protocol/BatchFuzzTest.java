package io.balsa.raft.remote.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BatchFuzzTest {

    private static final int ROUNDS = Integer.getInteger("remote.fuzz", 5000);

    private final Random random = new Random(1);

    @Test
    void theFormatIsFixed() {
        Batch batch = new Batch("a", 2, 3, List.of(new Item(Item.Kind.LEASE_READ, 4, 5, new byte[] {6})));

        assertThat(batch.encode())
                .asHexString()
                .isEqualTo("01 00000001 61 00000002 00000003 00000001 02 00000004 0000000000000005 00000001 06"
                        .replace(" ", ""));
        assertThat(Reply.encode(List.of(Reply.of(1, Reply.Status.REDIRECT, "a"))))
                .asHexString()
                .isEqualTo("0001030000000161");
        assertThat(Reply.STATUSES.toString())
                .startsWith(
                        "[OK, UNKNOWN, DIRECTORY, REDIRECT, UNAVAILABLE, BUSY, TOO_LARGE, UNKNOWN_GROUP, FORBIDDEN, INVALID, QUERY_FAILED");
    }

    @Test
    void historiesTravelInALastItemThatEarlierEndpointsCanDecode() {
        Item read = new Item(Item.Kind.LEASE_READ, 4, 5, new byte[] {6});
        byte[] bytes = new Batch("a", 2, 3, List.of(read, read.in(7))).encode();

        assertThat(bytes)
                .asHexString()
                .isEqualTo(("01 00000001 61 00000002 00000003 00000003"
                                + " 02 00000004 0000000000000005 00000001 06".repeat(2)
                                + " 00 00000000 0000000000000000 0000000B 00 0001 0000000000000007")
                        .replace(" ", ""));
        assertThat(Batch.decode(bytes).items()).extracting(Item::history).containsExactly(Item.UNBOUND, 7L);
        assertThat(new ResultWithHistory(7, new byte[] {1}).encode())
                .asHexString()
                .isEqualTo("00000000000000000701");
    }

    @Test
    void theWatchFormatIsFixed() {
        assertThat(watches().encode())
                .asHexString()
                .isEqualTo(("01 0000000000000007 00000001 0000000000000008 00000001 00000009" + "00".repeat(32)
                                + "01 00000001 61 00000002 00000003 00000001 01 00000004 0000000000000000 00000001 06")
                        .replace(" ", ""));
        assertThat(Reply.encode(
                        List.of(Reply.of(1, Reply.Status.UNCHANGED, ""), Reply.of(2, Reply.Status.LEADER, "a"))))
                .asHexString()
                .isEqualTo("00010D00000000" + "00020E0000000161");
    }

    @Test
    void aMutatedWatchRequestIsRejectedOrDecodesToExactlyItsBytes() {
        int rejected = 0;
        for (int round = 0; round < ROUNDS; round++) {
            byte[] bytes = mutate(watches().encode());
            try {
                WatchBatch decoded = WatchBatch.decode(bytes);
                if (decoded.batch().cluster().indexOf('\uFFFD') < 0) {
                    assertThat(decoded.encode()).isEqualTo(bytes);
                }
            } catch (IllegalArgumentException e) {
                rejected++;
            }
        }
        assertThat(rejected).isBetween(ROUNDS / 10, ROUNDS * 9 / 10);
    }

    private static WatchBatch watches() {
        Item read = new Item(Item.Kind.LINEARIZABLE_READ, 4, 0, new byte[] {6});
        return new WatchBatch(
                7,
                List.of(8L),
                List.of(new WatchBatch.Condition(9, new byte[32])),
                new Batch("a", 2, 3, List.of(read)));
    }

    @Test
    void aMutatedBatchIsRejectedOrDecodesToExactlyItsBytes() {
        int rejected = 0;
        for (int round = 0; round < ROUNDS; round++) {
            List<Item> items = Stream.generate(() -> new Item(
                            List.of(Item.Kind.values()).get(random.nextInt(4)),
                            random.nextInt(9),
                            random.nextInt(9),
                            payload(),
                            random.nextInt(2)))
                    .limit(random.nextInt(5))
                    .toList();
            byte[] bytes = mutate(new Batch("", 100, random.nextInt(), items).encode());
            try {
                Batch decoded = Batch.decode(bytes);
                if (decoded.cluster().indexOf('\uFFFD') < 0) {
                    assertThat(decoded.encode()).isEqualTo(bytes);
                }
            } catch (IllegalArgumentException e) {
                rejected++;
            }
        }
        assertThat(rejected).isBetween(ROUNDS / 10, ROUNDS * 9 / 10);
    }

    @Test
    void repliesSurviveAnyChunkingAndMutatedOnesAreRejectedOrAPrefix() {
        int rejected = 0;
        for (int round = 0; round < ROUNDS; round++) {
            byte[] valid = Reply.encode(Stream.generate(() -> new Reply(
                            random.nextInt(1024), Reply.STATUSES.get(random.nextInt(Reply.STATUSES.size())), payload()))
                    .limit(1 + random.nextInt(5))
                    .toList());
            assertThat(reencode(valid)).isEqualTo(valid);
            byte[] bytes = mutate(valid);
            try {
                byte[] decoded = reencode(bytes);
                assertThat(decoded).isEqualTo(Arrays.copyOf(bytes, decoded.length));
            } catch (IllegalArgumentException e) {
                rejected++;
            }
        }
        assertThat(rejected).isBetween(ROUNDS / 10, ROUNDS * 9 / 10);
    }

    private byte[] reencode(byte[] bytes) {
        ReplyDecoder decoder = new ReplyDecoder();
        List<Reply> replies = new ArrayList<>();
        for (int offset = 0; offset < bytes.length; ) {
            int length = Math.min(random.nextInt(20), bytes.length - offset);
            replies.addAll(decoder.accept(ByteBuffer.wrap(bytes, offset, length)));
            offset += length;
        }
        return Reply.encode(replies);
    }

    private byte[] payload() {
        byte[] bytes = new byte[random.nextInt(20)];
        random.nextBytes(bytes);
        return bytes;
    }

    private byte[] mutate(byte[] bytes) {
        int[] extremes = {0, -1, Integer.MAX_VALUE, Integer.MIN_VALUE, 1025};
        return switch (random.nextInt(3)) {
            case 0 -> Arrays.copyOf(bytes, random.nextInt(bytes.length + 4));
            case 1 ->
                ByteBuffer.wrap(bytes)
                        .put(random.nextInt(bytes.length), (byte) random.nextInt())
                        .array();
            default ->
                ByteBuffer.wrap(bytes)
                        .putInt(random.nextInt(bytes.length - 3), extremes[random.nextInt(extremes.length)])
                        .array();
        };
    }
}
