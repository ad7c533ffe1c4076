package io.balsa.raft.transport.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.http.wire.FrameEncoder;
import io.balsa.raft.transport.http.wire.FrameType;
import io.balsa.raft.transport.http.wire.WireFrame;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.random.RandomGenerator;

/** Frames for tests. */
public final class Frames {

    private Frames() {}

    /** A frame of four bytes. */
    public static Frame numbered(Lane lane, int number) {
        return sized(lane, number, Integer.BYTES);
    }

    /** A frame of this size that begins with a number. */
    public static Frame sized(Lane lane, int number, int bytes) {
        ByteBuffer payload = ByteBuffer.allocate(bytes).putInt(0, number);
        return new Frame(1, lane, List.of(payload));
    }

    /** The wire encoding of one frame. */
    public static byte[] encoded(FrameType type, int group, ByteBuffer payload) {
        return encodedRun(type, group, List.of(payload));
    }

    /** Splits the bytes at random into one or two payloads. */
    public static List<ByteBuffer> split(byte[] bytes, RandomGenerator random) {
        int cut = random.nextInt(bytes.length + 1);
        return random.nextBoolean()
                ? List.of(ByteBuffer.wrap(bytes))
                : List.of(ByteBuffer.wrap(bytes, 0, cut), ByteBuffer.wrap(bytes, cut, bytes.length - cut));
    }

    /** The wire encoding of one run of frames. */
    public static byte[] encodedRun(FrameType type, int group, List<ByteBuffer> payloads) {
        int length = payloads.stream()
                .mapToInt(payload -> WireFrame.LENGTH_BYTES + payload.remaining())
                .sum();
        ByteBuffer out = ByteBuffer.allocate(WireFrame.HEADER_BYTES + length + WireFrame.TRAILER_BYTES);
        FrameEncoder encoder = new FrameEncoder();
        for (ByteBuffer payload : payloads) {
            boolean complete = encoder.write(type, group, List.of(payload), payload.remaining(), out);
            assertThat(complete).as("the frame fits the buffer").isTrue();
        }
        encoder.finishRunOfFrames(out);
        return out.array();
    }
}
