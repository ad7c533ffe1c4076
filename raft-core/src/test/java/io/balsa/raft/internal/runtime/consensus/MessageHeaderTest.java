package io.balsa.raft.internal.runtime.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Levels;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.internal.core.Readiness;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.core.message.MalformedMessageException;
import io.balsa.raft.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MessageHeaderTest {

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void matchesAFrameExactlyIfItsDecodedStampHasTheHistoryAndLevelsAndIsOfASupportedRelease() {
        int matches = 0;
        for (int i = 0; i < 10_000; i++) {
            ByteBuffer frame = randomFrame();
            long history = random.nextLong(1, 3);
            Levels levels = randomLevels();

            boolean matched =
                    HeaderCodec.matches(frame, history, HeaderCodec.packed(levels), /* supportedLibrary= */ 6);

            assertThat(matched).as("frame %d", i).isEqualTo(decodesTo(frame, history, levels));
            matches += matched ? 1 : 0;
        }
        assertThat(matches).isGreaterThan(100);
    }

    @Test
    void twoFramesHaveTheSameStampUnlessOneOfItsBytesDiffers() {
        byte[] header = randomStamp().encode().array();
        ByteBuffer frame = ByteBuffer.allocate(300).put(0, header);

        for (int changed = 0; changed < header.length + 2; changed++) {
            ByteBuffer other = ByteBuffer.allocate(300).put(3, header).position(3);
            other.put(3 + changed, (byte) (other.get(3 + changed) ^ 1));

            assertThat(HeaderCodec.haveSameHeader(frame, other))
                    .as("byte %d", changed)
                    .isEqualTo(changed >= header.length);
        }
    }

    @Test
    void aLoadTravelsAsACodeOfReadiness() {
        MessageHeader ready = MessageHeader.ABSENT.withLoad(0);

        for (int load = 1; load <= MessageHeader.FULL_LOAD; load++) {
            ByteBuffer frame =
                    ByteBuffer.allocate(300).put(ready.withLoad(load).encode()).clear();

            assertThat(Byte.toUnsignedInt(frame.get(ready.encode().remaining())))
                    .isEqualTo(32 + load);
            assertThat(MessageHeader.of(frame)).isEqualTo(ready.withLoad(load));
        }
    }

    @Test
    void aRoutineCycleRecognizesExactlyTheStampsThatReportARestoreOrADiskProblem() {
        for (int i = 0; i < 100; i++) {
            MessageHeader header = randomStamp().withLoad(random.nextInt(2));
            ByteBuffer frame =
                    ByteBuffer.allocate(300).position(3).put(header.encode()).position(3);

            assertThat(HeaderCodec.mayReportRestore(frame))
                    .isEqualTo(header.readiness() == Readiness.RESTORING
                            || header.readiness().compareTo(Readiness.UNABLE) > 0);
        }
    }

    @ParameterizedTest
    @CsvSource({"RESTORING, 2, 1, BEHIND", "DISK_FULL, 3, 2, UNABLE", "DISK_STALLED, 3, 3, UNABLE"})
    void aDetailFollowsACoarserCode(Readiness readiness, byte code, byte detail, Readiness coarse) {
        MessageHeader header =
                new MessageHeader(History.NONE, true, Levels.BASELINE, SupportedLevels.DEFAULT, 5, 0, readiness);
        ByteBuffer frame = header.encode();
        int last = frame.limit() - 1;

        assertThat(List.of(frame.get(last - 1), frame.get(last))).containsExactly(code, detail);
        assertThat(MessageHeader.of(frame).readiness()).isEqualTo(readiness);
        assertThat(MessageHeader.of(frame.put(last, (byte) 99)).readiness()).isEqualTo(coarse);
    }

    private static boolean decodesTo(ByteBuffer frame, long history, Levels levels) {
        try {
            MessageHeader header = MessageHeader.of(frame);
            return header.history().id() == history
                    && header.levels().equals(levels)
                    && header.supported().maxLibrary() >= 6;
        } catch (MalformedMessageException e) {
            return false;
        }
    }

    /** A frame at a random position of its buffer. Its header may be missing, truncated or extended. */
    private ByteBuffer randomFrame() {
        int start = random.nextInt(8);
        ByteBuffer frame =
                ByteBuffer.allocate(300).position(start).put(randomStamp().encode());
        switch (random.nextInt(4)) {
            case 0 -> frame.put(start, (byte) 1);
            case 1 -> frame.put(start + 1, (byte) random.nextInt(256));
            default -> {}
        }
        return frame.position(start);
    }

    private MessageHeader randomStamp() {
        History.Fork fork = new History.Fork(random.nextLong(), new LogPosition(7, 3));
        return new MessageHeader(
                new History(random.nextLong(3), random.nextBoolean(), Collections.nCopies(random.nextInt(9), fork)),
                random.nextBoolean(),
                randomLevels(),
                new SupportedLevels(random.nextInt(5, 8), 1, 1),
                random.nextLong(),
                random.nextLong(),
                List.of(Readiness.values()).get(random.nextInt(Readiness.values().length)));
    }

    private Levels randomLevels() {
        return new Levels(random.nextInt(2, 4), random.nextInt(2, 4));
    }
}
