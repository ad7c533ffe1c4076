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
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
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

    /**
     * At this time on the archive's clock, its log ended at the index.
     *
     * @param isComplete whether the archive had caught up
     */
    record Mark(Instant time, long index, boolean isComplete) {}

    /** Durably adds a mark. Its time is rounded up, so that none of its entries was committed after it. */
    void add(Mark mark) throws IOException {
        String text = TIME.format(mark.time.plusNanos(999_999))
                + String.format(Locale.ROOT, mark.isComplete ? " %019d" : " %+019d", mark.index);
        try (DiskFile out = disk.open(file)) {
            out.writeAll(US_ASCII.encode(line(text)), out.size() / LINE_BYTES * LINE_BYTES);
            out.force();
        }
    }

    /** Prepares the file for more marks. It drops a last line that a crash has torn, which would otherwise count as corruption. */
    void reopen() throws IOException {
        try (DiskFile out = disk.open(file)) {
            long lines = out.size() / LINE_BYTES;
            if (lines > 0 && read(out, lines - 1).isEmpty()) {
                out.truncate((lines - 1) * LINE_BYTES);
                out.force();
            }
        }
    }

    private static String line(String text) {
        CRC32C checksum = new CRC32C();
        checksum.update(text.getBytes(US_ASCII));
        return text + " " + HexFormat.of().toHexDigits((int) checksum.getValue()) + "\n";
    }

    /** The lines in the order of their writing. A corrupt line is empty, and so is the only line of a missing file. */
    List<Optional<Mark>> lines() throws IOException {
        try (DiskFile in = disk.open(file)) {
            ByteBuffer bytes = in.readAll(ByteBuffer.allocate(Math.toIntExact(in.size())), 0);
            return IntStream.range(0, bytes.limit() / LINE_BYTES)
                    .mapToObj(i -> parse(bytes, i * LINE_BYTES))
                    .toList();
        } catch (NoSuchFileException _) {
            return List.of(Optional.empty());
        }
    }

    /** Enough of the intact marks to show the first, the last, and each period in which the archive was not complete. It reads few lines. */
    List<Mark> outline() throws IOException {
        List<Mark> marks = new ArrayList<>();
        try (DiskFile in = disk.open(file)) {
            long last = in.size() / LINE_BYTES - 1;
            long stride = 1;
            for (long at = 0; at <= last; ) {
                Optional<Mark> mark = read(in, at);
                mark.ifPresent(marks::add);
                stride = Math.clamp(last - at, 1, 2 * stride);
                while (stride > 1 && !isCovered(mark, read(in, at + stride))) {
                    stride /= 2;
                }
                at += stride;
            }
        }
        return marks;
    }

    private static boolean isCovered(Optional<Mark> from, Optional<Mark> to) {
        return from.filter(Mark::isComplete).isPresent()
                && to.filter(Mark::isComplete).isPresent()
                && Duration.between(from.get().time, to.get().time).abs().compareTo(TOLERANCE) <= 0;
    }

    long count() throws IOException {
        try (DiskFile in = disk.open(file)) {
            return in.size() / LINE_BYTES;
        }
    }

    Optional<Mark> first() throws IOException {
        return nearestIntact(/* isFromEnd= */ false);
    }

    Optional<Mark> last() throws IOException {
        return nearestIntact(/* isFromEnd= */ true);
    }

    private Optional<Mark> nearestIntact(boolean isFromEnd) throws IOException {
        try (DiskFile in = disk.open(file)) {
            long lines = in.size() / LINE_BYTES;
            Optional<Mark> mark = Optional.empty();
            for (long i = 0; i < lines && mark.isEmpty(); i++) {
                mark = read(in, isFromEnd ? lines - 1 - i : i);
            }
            return mark;
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    private static Optional<Mark> read(DiskFile in, long line) throws IOException {
        return parse(in.readAll(ByteBuffer.allocate(LINE_BYTES), line * LINE_BYTES), 0);
    }

    private static Optional<Mark> parse(ByteBuffer bytes, int at) {
        String line = US_ASCII.decode(bytes.slice(at, Math.min(LINE_BYTES, bytes.limit() - at)))
                .toString();
        if (line.length() < LINE_BYTES || !line.equals(line(line.substring(0, TEXT_BYTES)))) {
            return Optional.empty();
        }
        String index = line.substring(TIME_BYTES + 1, TEXT_BYTES);
        return Optional.of(
                new Mark(Instant.parse(line.substring(0, TIME_BYTES)), Long.parseLong(index), !index.startsWith("+")));
    }
}
