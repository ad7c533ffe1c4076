package io.balsa.raft.cli.archive;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.raft.storage.file.Disk;
import io.balsa.raft.storage.file.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** A generation's time marks: lines of equal length, each with a checksum, so that a torn or corrupt one spoils no other. */
record Marks(Disk disk, String file) {

    /** The archive was not following at a time whose last mark is older than this. */
    static final Duration TOLERANCE = Duration.ofSeconds(5);

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final int TIME_BYTES = 24;
    private static final int TEXT_BYTES = TIME_BYTES + 1 + 19;
    private static final int LINE_BYTES = TEXT_BYTES + 1 + 8 + 1;

    /** At this time on the archive's clock, the archive had caught up, and its log ended at the index. */
    record Mark(Instant time, long index) {}

    /** Durably adds a mark. Its time is rounded up, so that none of its entries was committed after it. */
    void add(Instant time, long index) throws IOException {
        String text = TIME.format(time.plusNanos(999_999)) + String.format(Locale.ROOT, " %019d", index);
        try (DiskFile out = disk.list().contains(file) ? disk.open(file) : disk.create(file)) {
            out.writeAll(US_ASCII.encode(line(text)), out.size() / LINE_BYTES * LINE_BYTES);
            out.force();
        }
    }

    private static String line(String text) {
        CRC32C checksum = new CRC32C();
        checksum.update(text.getBytes(US_ASCII));
        return text + " " + HexFormat.of().toHexDigits((int) checksum.getValue()) + "\n";
    }

    /** The intact marks, in the order of their writing. */
    List<Mark> all() throws IOException {
        return read().toList();
    }

    Optional<Mark> first() throws IOException {
        return read().findFirst();
    }

    Optional<Mark> last() throws IOException {
        return read().reduce((earlier, later) -> later);
    }

    private Stream<Mark> read() throws IOException {
        try (DiskFile in = disk.open(file)) {
            ByteBuffer bytes = in.readAll(ByteBuffer.allocate(Math.toIntExact(in.size())), 0);
            return IntStream.range(0, bytes.limit() / LINE_BYTES)
                    .mapToObj(i -> US_ASCII.decode(bytes.slice(i * LINE_BYTES, LINE_BYTES))
                            .toString())
                    .filter(line -> line.equals(line(line.substring(0, TEXT_BYTES))))
                    .map(line -> new Mark(
                            Instant.parse(line.substring(0, TIME_BYTES)),
                            Long.parseLong(line.substring(TIME_BYTES + 1, TEXT_BYTES))));
        } catch (NoSuchFileException e) {
            return Stream.empty();
        }
    }
}
