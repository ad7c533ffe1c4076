package io.balsa.raft.transport.http.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.transport.http.Frames;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisplayName("FrameReaderTest: A frame on the wire")
class FrameReaderTest {

    private static final int MAX_FRAME_BYTES = 300_000;
    private static final List<FrameType> TYPES = List.of(FrameType.values());

    @ParameterizedTest(name = "in buffers of {0} bytes")
    @ValueSource(ints = {12, 13, 17, 64, 65_536})
    @DisplayName("is read as it was written, wherever the buffers end")
    void isReadAsWritten(int bufferBytes) throws IOException {
        byte[] large = new byte[200_000];
        new Random(2).nextBytes(large);
        List<List<ByteBuffer>> payloads = List.of(
                List.of(ByteBuffer.allocate(0)),
                List.of(ByteBuffer.wrap(large, 0, 5), ByteBuffer.allocate(0), ByteBuffer.wrap(large, 5, 60)),
                List.of(ByteBuffer.wrap(large)));

        byte[] wire = encode(payloads, bufferBytes);

        FrameReader reader = reader(wire);
        assertThat(Objects.requireNonNull(reader.next()).payload()).isEmpty();
        assertThat(Objects.requireNonNull(reader.next()).payload()).isEqualTo(Arrays.copyOf(large, 65));
        WireFrame last = Objects.requireNonNull(reader.next());
        assertThat(last.payload()).isEqualTo(large);
        assertThat(last.type()).isEqualTo(FrameType.ENTRIES);
        assertThat(last.group()).isEqualTo(-3);
        assertThat(reader.next()).isNull();
    }

    @Test
    @DisplayName("has a fixed encoding")
    void hasAFixedEncoding() {
        byte[] wire = Frames.encoded(FrameType.URGENT, 0x01020304, ByteBuffer.wrap(new byte[] {'h', 'i'}));

        assertThat(wire)
                .asHexString()
                .startsWith("00000006" + "01" + "00" + "0000" + "01020304" + "00000002" + "6869")
                .hasSize(2 * (2 + WireFrame.OVERHEAD_BYTES));
    }

    @Test
    @DisplayName("shares a header and checksum with the following small frames of its type and group")
    void travelsInRuns() throws IOException {
        FrameEncoder encoder = new FrameEncoder();
        ByteBuffer out = ByteBuffer.allocate(100_000);
        ByteBuffer payload = ByteBuffer.allocate(1000);
        for (int i = 0; i < 20; i++) {
            encoder.write(FrameType.ENTRIES, 1, List.of(payload), 1000, out);
        }
        encoder.write(FrameType.ENTRIES, 2, List.of(payload), 1000, out);
        encoder.write(FrameType.URGENT, 2, List.of(payload), 1000, out);
        encoder.finishRunOfFrames(out);

        int runs = 3 + 2; // three runs of 8, 8 and 4 frames, and one run for each of the last two frames
        assertThat(out.position())
                .isEqualTo(22 * (WireFrame.LENGTH_BYTES + 1000)
                        + runs * (WireFrame.HEADER_BYTES + WireFrame.TRAILER_BYTES));
        FrameReader reader = reader(Arrays.copyOf(out.array(), out.position()));
        List<String> read = new ArrayList<>();
        for (WireFrame next = reader.next(); next != null; next = reader.nextBuffered()) {
            assertThat(next.payload()).hasSize(1000);
            read.add(next.type() + " " + next.group());
        }
        assertThat(read).hasSize(22).startsWith("ENTRIES 1").endsWith("ENTRIES 1", "ENTRIES 2", "URGENT 2");
    }

    @ParameterizedTest(name = "{0} bytes")
    @ValueSource(ints = {WireFrame.LENGTH_BYTES + MAX_FRAME_BYTES + 1, Integer.MAX_VALUE, Integer.MIN_VALUE, -1})
    @DisplayName("is refused before any allocation if its length exceeds the limit")
    void refusesAnOversizedLength(int length) {
        byte[] header = ByteBuffer.allocate(WireFrame.HEADER_BYTES)
                .putInt(length)
                .put(FrameType.BULK.code())
                .array();
        InputStream nothingAfterTheHeader = new InputStream() {
            private boolean headerRead;

            @Override
            public int read() {
                throw new AssertionError("bytes are read in bulk");
            }

            @Override
            public int read(byte[] bytes, int offset, int count) {
                assertThat(headerRead).as("the payload should not be asked for").isFalse();
                headerRead = true;
                System.arraycopy(header, 0, bytes, offset, header.length);
                return header.length;
            }
        };

        assertThatThrownBy(() -> new FrameReader(nothingAfterTheHeader, MAX_FRAME_BYTES).next())
                .isInstanceOf(FrameException.class)
                .hasMessageContaining("at most " + (WireFrame.LENGTH_BYTES + MAX_FRAME_BYTES));
    }

    @Test
    @DisplayName("is refused if any bit is flipped")
    void refusesAnyChangedBit() {
        byte[] wire = Frames.encoded(FrameType.ENTRIES, 1, ByteBuffer.wrap(new byte[] {1, 2, 3}));

        for (int bit = 0; bit < 8 * wire.length; bit++) {
            byte[] changed = wire.clone();
            changed[bit / 8] ^= (byte) (1 << bit % 8);
            assertThatThrownBy(() -> reader(changed).next()).isInstanceOf(FrameException.class);
        }
    }

    @Test
    @DisplayName("is refused if it is truncated at any point")
    void refusesATruncatedFrame() {
        byte[] wire = Frames.encoded(FrameType.ENTRIES, 1, ByteBuffer.wrap(new byte[] {1, 2, 3}));

        for (int length = 1; length < wire.length; length++) {
            byte[] cut = Arrays.copyOf(wire, length);
            assertThatThrownBy(() -> reader(cut).next()).isInstanceOf(FrameException.class);
        }
    }

    @Test
    @DisplayName("is either decoded or refused after any mutation")
    @Tag("long")
    void survivesHundredThousandMutations() {
        Random random = new Random(20_261_123);
        int frames = 0;
        int refused = 0;

        for (int i = 0; i < 100_000; i++) {
            byte[] wire = mutated(random);
            FrameReader reader = reader(wire);
            try {
                for (WireFrame next = reader.next(); next != null; next = reader.next()) {
                    assertThat(next.payload().length).isLessThanOrEqualTo(wire.length);
                    frames++;
                }
            } catch (FrameException e) {
                refused++;
            } catch (IOException e) {
                throw new AssertionError("an in-memory stream cannot fail", e);
            }
        }

        assertThat(frames).isPositive();
        assertThat(refused).isGreaterThan(50_000);
    }

    private static byte[] mutated(Random random) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int i = random.nextInt(3); i >= 0; i--) {
            byte[] payload = new byte[random.nextInt(200)];
            random.nextBytes(payload);
            FrameType type = TYPES.get(random.nextInt(TYPES.size()));
            out.writeBytes(Frames.encodedRun(type, random.nextInt(), Frames.split(payload, random)));
        }
        byte[] wire = out.toByteArray();
        for (int i = random.nextInt(4); i > 0; i--) {
            wire[random.nextInt(wire.length)] = (byte) random.nextInt();
        }
        return random.nextInt(3) == 0 ? Arrays.copyOf(wire, random.nextInt(wire.length)) : wire;
    }

    private static byte[] encode(List<List<ByteBuffer>> payloads, int bufferBytes) {
        FrameEncoder encoder = new FrameEncoder();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteBuffer buffer = ByteBuffer.allocate(bufferBytes);
        for (List<ByteBuffer> payload : payloads) {
            int length = payload.stream().mapToInt(ByteBuffer::remaining).sum();
            boolean complete = encoder.write(FrameType.ENTRIES, -3, payload, length, buffer);
            while (!complete) {
                out.write(buffer.array(), 0, buffer.position());
                complete = encoder.writeRest(buffer.clear());
            }
        }
        encoder.finishRunOfFrames(buffer);
        out.write(buffer.array(), 0, buffer.position());
        return out.toByteArray();
    }

    private static FrameReader reader(byte[] wire) {
        return new FrameReader(new ByteArrayInputStream(wire), MAX_FRAME_BYTES);
    }
}
