package io.balsa.raft.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.raft.ExportedSnapshot;
import io.balsa.raft.Levels;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.internal.runtime.state.GroupState;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.SnapshotInfo;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pins version 1 of the manifest. */
class ManifestTest {

    private static final Origin ORIGIN = new Origin("shop", true, false, Instant.parse("2026-01-02T03:04:05Z"));
    private static final SnapshotInfo SNAPSHOT = new SnapshotInfo(
            new LogPosition(70, 4),
            12,
            Membership.of(
                    List.of(Member.of(1, "http://a:7001").withPriority(5)), List.of(Member.of(2, "http://b:7001"))),
            1234,
            0x0badcafe);

    @TempDir
    private Path directory;

    @Test
    void isWrittenByteForByte() throws IOException {
        GroupState state =
                new GroupState(new Levels(3, 2), new History(0x1122, false, List.of()), true, new TreeMap<>());
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        Manifest.Writer writer =
                new Manifest.Writer(out, ORIGIN, ORIGIN.started().plusSeconds(9), List.of(1L, 2L), List.of(3L));
        writer.add(0, new GroupFile(new ExportedSnapshot("shop.0", SNAPSHOT), Optional.empty()));
        writer.add(7, new GroupFile(new ExportedSnapshot("shop.7", SNAPSHOT), Optional.of(state)));
        writer.finish();

        assertThat(out.toString(UTF_8)).isEqualTo(golden());
    }

    @Test
    void isRead() throws IOException {
        Manifest.Entry entry = Manifest.Entry.of(SNAPSHOT);

        assertThat(read(golden()))
                .isEqualTo(new Manifest(ORIGIN, List.of(3L), new TreeMap<>(Map.of(0, entry, 7, entry))));
    }

    @Test
    void isReadWithAnyLineEnding() throws IOException {
        assertThat(List.of(read(golden().replace("\n", "\r\n")), read(golden().replace("\n", "\r"))))
                .containsOnly(read(golden()));
    }

    @Test
    void anEndlessLineIsRefused() {
        assertThatIOException().isThrownBy(() -> read("\0".repeat(5 << 20))).withMessageContaining("too long");
    }

    @Test
    @Tag("long")
    void everyTruncationAndEveryChangedCharacterIsRefused() throws IOException {
        String whole = golden().strip();

        for (int at = 0; at < whole.length(); at++) {
            String prefix = whole.substring(0, at);
            String changed = prefix + (char) (whole.charAt(at) ^ 1) + whole.substring(at + 1);
            assertThatIOException().as(prefix).isThrownBy(() -> read(prefix));
            assertThatIOException().as(changed).isThrownBy(() -> read(changed));
        }
    }

    @Test
    void aLaterVersionIsRefusedAsSuch() {
        assertThatIOException()
                .isThrownBy(() -> read(golden().replace("\"version\":1", "\"version\":2")))
                .withMessageContaining("later release");
    }

    private Manifest read(String text) throws IOException {
        return Manifest.read(Files.writeString(directory.resolve("manifest"), text));
    }

    private static String golden() throws IOException {
        try (InputStream in = Objects.requireNonNull(ManifestTest.class.getResourceAsStream("manifest-1.jsonl"))) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
