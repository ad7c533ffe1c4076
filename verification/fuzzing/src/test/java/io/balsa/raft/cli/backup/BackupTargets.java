package io.balsa.raft.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.fuzzing.Bytes;
import io.balsa.raft.fuzzing.Samples;
import io.balsa.raft.fuzzing.Target;
import java.io.IOException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/** The parser of a backup's manifest. */
public final class BackupTargets {

    private BackupTargets() {}

    public static Target<?> manifest() {
        return Target.ofFile("backup-manifest", Manifest::read)
                .throwing(IOException.class)
                .checksummedBy(BackupTargets::putChecksum)
                .seededWith(Bytes.written(out -> {
                    Origin origin = new Origin("shop", true, false, Instant.EPOCH);
                    Manifest.Writer writer =
                            new Manifest.Writer(out, origin, Instant.EPOCH, List.of(1L), List.of(2L, 3000000L));
                    writer.add(
                            7,
                            new GroupFile(
                                    new ExportedSnapshot("shop.7", Samples.SNAPSHOT),
                                    Optional.of(Samples.GROUP_STATE)));
                    writer.finish();
                }));
    }

    private static byte[] putChecksum(byte[] input) {
        String text = new String(input, UTF_8);
        int lastLine = text.lastIndexOf("\n{") + 1;
        CRC32C crc = new CRC32C();
        crc.update(text.substring(0, lastLine).getBytes(UTF_8));
        String last = text.substring(lastLine)
                .replaceFirst("\\p{XDigit}{8}", HexFormat.of().toHexDigits((int) crc.getValue()));
        return (text.substring(0, lastLine) + last).getBytes(UTF_8);
    }
}
