package io.balsa.raft.storage.file;

import static io.balsa.raft.storage.file.Samples.INITIAL_MEMBERSHIP;
import static io.balsa.raft.storage.file.Samples.IDENTITY;
import static io.balsa.raft.storage.file.Samples.entries;
import static io.balsa.raft.storage.file.Samples.open;
import static io.balsa.raft.storage.file.Samples.run;
import static io.balsa.raft.storage.file.Samples.voted;
import static org.assertj.core.api.Assertions.assertThat;
import static io.balsa.raft.storage.file.Stores.repairingStorage;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotFile;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.SnapshotSink;
import io.balsa.raft.storage.SnapshotSource;
import io.balsa.raft.storage.StoredState;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Reads and writes the hexadecimal files in {@code src/test/resources/golden}. */
final class GoldenFiles {

private static final int LINE_BYTES = 32;

private GoldenFiles() {}

    static void assertGolden(String file, byte[] bytes) throws IOException {
        String written = hexOf(bytes);
        if (Boolean.getBoolean("golden.rewrite")) {
            Files.writeString(
                    Files.createDirectories(Path.of("src/test/resources/golden"))
                            .resolve(file + ".hex"),
                    written);
        }

        assertThat(written).isEqualTo(golden(file));
    }

    static String golden(String file) {
        String name = "/golden/" + file + ".hex";
        try (InputStream in = Objects.requireNonNull(GoldenFiles.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Formats the bytes as lines of an offset and 32 bytes in hexadecimal. Lines of zeros are omitted. */
    static String hexOf(byte[] bytes) {
        StringBuilder text = new StringBuilder();
        for (int at = 0; at < bytes.length; at += LINE_BYTES) {
            byte[] line = Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + LINE_BYTES));
            if (!Arrays.equals(line, new byte[line.length])) {
                text.append(String.format("%04x  %s\n", at, HexFormat.of().formatHex(line)));
            }
        }
        return text.append(String.format("%04x  end\n", bytes.length)).toString();
    }

    static byte[] bytesOf(String hex) {
        byte[] bytes = new byte[0];
        for (String line : hex.lines().toList()) {
            int at = Integer.parseInt(line, 0, 4, 16);
            byte[] part = line.endsWith("end") ? new byte[0] : HexFormat.of().parseHex(line.substring(6));
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length, at + part.length));
            System.arraycopy(part, 0, bytes, at, part.length);
        }
        return bytes;
    }

}
