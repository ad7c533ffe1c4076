package io.balsa.raft.rocksdb;

import io.balsa.raft.CorruptStateException;
import io.balsa.raft.SnapshotFiles;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.zip.CRC32C;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

/**
 * Verifies the checksums that RocksDB keeps in each of its files, without opening the database.
 *
 * <p>The driver verifies only table files. It has no call for blob files, and RocksDB skips a zeroed block of a manifest without an
 * error, which loses the files that the block has added. Those two formats are therefore read here.
 */
final class RocksFiles {

    private static final int LOG_BLOCK_BYTES = 32 << 10;
    private static final int LOG_HEADER_BYTES = 7;
    private static final Set<Long> PLAIN_TABLE_MAGIC = Set.of(0x8242229663bf9564L, 0x4f3418eb7a8f13b8L);
    private static final int BLOB_MAGIC = 0x00248f37;
    private static final int BLOB_HEADER_BYTES = 30;
    private static final int BLOB_RECORD_BYTES = 32;
    private static final int BLOB_FOOTER_BYTES = 32;

    private RocksFiles() {}

    /** Whether the failure shows that a file is corrupt, unreadable or missing, so that replacing the database can help. */
    static boolean isCorruption(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof RocksDBException error && error.getStatus() != null) {
                Status.Code code = error.getStatus().getCode();
                String text = String.valueOf(error.getMessage());
                return code == Status.Code.Corruption
                        || (code == Status.Code.IOError
                                && (text.contains("While pread") || text.contains("No such file")));
            }
        }
        return false;
    }

    /**
     * Puts a snapshot's files into an empty directory, and syncs it. Each file is verified before the next is read: the node sees progress
     * only in reads of the snapshot, and would take one pass over a large database for a stall.
     */
    static void writeVerified(SnapshotFiles files, Path directory) throws IOException {
        for (String name : files.names()) {
            Path file = directory.resolve(name);
            if (!RocksCapture.isImmutable(name) || !files.link(name, file)) {
                try (FileChannel out =
                        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                    files.open(name).transferTo(Channels.newOutputStream(out));
                    out.force(false);
                }
            }
            verify(file);
        }
        RocksDirectory.sync(directory);
    }

    /**
     * Verifies one file of a checkpoint.
     *
     * @throws CorruptStateException if the file is corrupt
     */
    static void verify(Path file) throws IOException {
        String name = String.valueOf(file.getFileName());
        try {
            if (name.endsWith(".sst") && !isPlainTable(file)) {
                verifyTable(file);
            } else if (name.endsWith(".blob")) {
                verifyBlobs(file);
            } else if (name.startsWith("MANIFEST-")) {
                verifyLog(file);
            }
        } catch (EOFException _) {
            throw corrupt(file, "it is truncated");
        }
    }

    /** Verifies the manifest of a closed database, if there is one. A crash may have cut its last record short. */
    static void verifyManifest(Path directory) throws IOException {
        Path current = directory.resolve("CURRENT");
        if (Files.exists(current)) {
            String name = new String(Files.readAllBytes(current), StandardCharsets.ISO_8859_1).strip();
            if (!name.matches("MANIFEST-\\d+") || Files.notExists(directory.resolve(name))) {
                throw corrupt(current, "it names no manifest");
            }
            try {
                verifyLog(directory.resolve(name));
            } catch (EOFException _) {
                // RocksDB drops the record, and with it a flush that was never reported as done.
            }
        }
    }

    /** Plain tables have no checksums. */
    private static boolean isPlainTable(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(Files.size(file) - Long.BYTES);
            return PLAIN_TABLE_MAGIC.contains(read(in, Long.BYTES).getLong());
        }
    }

    private static void verifyTable(Path file) throws IOException {
        try (Options options = new Options();
                SstFileReader reader = new SstFileReader(options)) {
            reader.open(file.toString());
            reader.verifyChecksum();
        } catch (RocksDBException e) {
            if (isCorruption(e)) {
                throw corrupt(file, String.valueOf(e.getMessage()));
            }
            throw new IOException("cannot verify " + file + ": " + e.getMessage(), e);
        }
    }

    /** Blocks of records: checksum (u32), length (u16), type (u8), data. A block's last few bytes may be padding. */
    private static void verifyLog(Path file) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            long size = Files.size(file);
            for (long offset = 0; offset < size; ) {
                int left = LOG_BLOCK_BYTES - (int) (offset % LOG_BLOCK_BYTES);
                if (left < LOG_HEADER_BYTES) {
                    offset += in.readNBytes(left).length;
                    continue;
                }
                ByteBuffer header = read(in, LOG_HEADER_BYTES);
                int length = Short.toUnsignedInt(header.getShort(4));
                CRC32C crc = new CRC32C();
                crc.update(header.get(6));
                if (length > left - LOG_HEADER_BYTES || checksum(crc, in, length) != header.getInt(0)) {
                    throw corrupt(file, "checksum mismatch at offset " + offset);
                }
                offset += LOG_HEADER_BYTES + length;
            }
        }
    }

    /** A header, records and a footer. A record has the lengths of key and value (u64), a time (u64), two checksums and the data. */
    private static void verifyBlobs(Path file) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            ByteBuffer header = read(in, BLOB_HEADER_BYTES);
            if (header.getInt(0) != BLOB_MAGIC || header.getInt(4) != 1) {
                throw corrupt(file, "its header is invalid");
            }
            long end = Files.size(file) - BLOB_FOOTER_BYTES;
            for (long offset = BLOB_HEADER_BYTES; offset < end; ) {
                ByteBuffer record = read(in, BLOB_RECORD_BYTES);
                long length = record.getLong(0) + record.getLong(8);
                if (!endsWithChecksum(record, 24) || checksum(new CRC32C(), in, length) != record.getInt(28)) {
                    throw corrupt(file, "checksum mismatch at offset " + offset);
                }
                offset += BLOB_RECORD_BYTES + length;
            }
            if (!endsWithChecksum(read(in, BLOB_FOOTER_BYTES), 28)) {
                throw corrupt(file, "its footer is invalid");
            }
        }
    }

    private static boolean endsWithChecksum(ByteBuffer bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(0, length));
        return masked(crc) == bytes.getInt(length);
    }

    private static int checksum(CRC32C crc, InputStream in, long length) throws IOException {
        for (long left = length; left > 0; left -= LOG_BLOCK_BYTES) {
            crc.update(read(in, (int) Math.min(left, LOG_BLOCK_BYTES)));
        }
        return masked(crc);
    }

    /** The form in which RocksDB stores a checksum. */
    private static int masked(CRC32C crc) {
        return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
    }

    private static ByteBuffer read(InputStream in, int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static CorruptStateException corrupt(Path file, String finding) {
        return new CorruptStateException("RocksDB file " + file.getFileName() + " is corrupt: " + finding);
    }
}
