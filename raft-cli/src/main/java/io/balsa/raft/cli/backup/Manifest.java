package io.balsa.raft.cli.backup;

import static io.balsa.raft.remote.admin.json.StrictJson.requiredNumber;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.remote.admin.json.AdminJson;
import io.balsa.raft.remote.admin.json.StrictJson;
import io.balsa.raft.storage.SnapshotInfo;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The list of a complete backup's files, in JSON Lines: the {@link Origin}, a line for each group, and a checksum. It is specified in
 * {@code docs/internals/storage-format.md}.
 *
 * @param withoutHosts the hosts that the backup did not ask
 */
record Manifest(Origin origin, List<Long> withoutHosts, SortedMap<Integer, Entry> groups) {

    private static final int MAX_LINE_LENGTH = 1 << 22;

    /** What identifies a group's snapshot. */
    record Entry(long index, long term, long bytes, String checksum) {

        static Entry of(SnapshotInfo info) {
            return new Entry(info.index(), info.last().term(), info.sizeBytes(), hex(info.checksum()));
        }
    }

    static Manifest read(Path file) throws IOException {
        try (BufferedReader in = reader(file)) {
            String first = Objects.requireNonNullElse(readLine(in), "");
            Origin origin = Origin.parse(first);
            SortedMap<Integer, Entry> groups = new TreeMap<>();
            CRC32C checksum = new CRC32C();
            checksum.update(bytesOf(first));
            for (String line = readLine(in); line != null; line = readLine(in)) {
                JsonNode json = StrictJson.readObject(bytesOf(line));
                if (json.has("groups")) {
                    if (!StrictJson.text(json, "checksum").equals(hex((int) checksum.getValue()))
                            || requiredNumber(json, "groups") != groups.size()
                            || readLine(in) != null) {
                        throw new IOException("it does not match its checksum");
                    }
                    return new Manifest(origin, withoutHosts(first), groups);
                }
                checksum.update(bytesOf(line));
                groups.put(Math.toIntExact(requiredNumber(json, "group")), entry(json));
            }
            throw new IOException("it is truncated");
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new IOException("one of its lines is corrupt", e);
        }
    }

    /** Replaces malformed UTF-8, so that corruption in a later line does not hide the first. */
    static BufferedReader reader(Path file) throws IOException {
        return new BufferedReader(new InputStreamReader(Files.newInputStream(file), StandardCharsets.UTF_8));
    }

    /** Like {@link BufferedReader#readLine}, in bounded memory. */
    static @Nullable String readLine(BufferedReader in) throws IOException {
        StringBuilder line = new StringBuilder();
        int next = in.read();
        for (; next >= 0 && next != '\n' && next != '\r'; next = in.read()) {
            if (line.append((char) next).length() > MAX_LINE_LENGTH) {
                throw new IOException("one of its lines is too long");
            }
        }
        in.mark(1);
        if (next == '\r' && in.read() != '\n') {
            in.reset();
        }
        return next < 0 && line.isEmpty() ? null : line.toString();
    }

    private static List<Long> withoutHosts(String firstLine) {
        return StrictJson.readObject(bytesOf(firstLine))
                .path("withoutHosts")
                .valueStream()
                .map(host -> host.asLong(0))
                .toList();
    }

    private static Entry entry(JsonNode json) {
        return new Entry(
                requiredNumber(json, "index"),
                requiredNumber(json, "term"),
                requiredNumber(json, "bytes"),
                StrictJson.text(json, "checksum"));
    }

    private static byte[] bytesOf(String line) {
        return (line + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static String hex(int checksum) {
        return HexFormat.of().toHexDigits(checksum);
    }

    /** Streams a manifest. */
    static final class Writer {

        private final OutputStream out;
        private final CRC32C checksum = new CRC32C();
        private int groups;
        private long bytes;

        Writer(OutputStream out, Origin origin, Instant finished, Collection<Long> hosts, Collection<Long> withoutHosts)
                throws IOException {
            this.out = out;
            Map<String, Object> firstLine = origin.json();
            firstLine.put("finished", finished.toString());
            firstLine.put("hosts", hosts);
            firstLine.put("withoutHosts", withoutHosts);
            write(firstLine);
        }

        void add(int group, GroupFile file) throws IOException {
            SnapshotInfo info = file.header().info();
            Map<String, @Nullable Object> json = new LinkedHashMap<>();
            json.put("group", group);
            json.put("file", BackupDirectory.fileName(group));
            json.put("index", info.index());
            json.put("term", info.last().term());
            json.put("bytes", info.sizeBytes());
            json.put("checksum", hex(info.checksum()));
            json.put(
                    "levels",
                    file.state().map(state -> AdminJson.levels(state.levels())).orElse(null));
            json.put("historyId", file.historyId().orElse(null));
            json.put(
                    "members",
                    info.membership().members().values().stream()
                            .map(member -> member(member, info.membership()))
                            .toList());
            write(json);
            groups++;
            bytes += info.sizeBytes();
        }

        private static Map<String, Object> member(Member member, Membership membership) {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("id", member.id().value());
            json.put("address", member.address());
            json.put("role", membership.isVoter(member.id()) ? "voter" : "learner");
            json.put("priority", member.priority());
            return json;
        }

        void finish() throws IOException {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("groups", groups);
            json.put("checksum", hex((int) checksum.getValue()));
            write(json);
            out.flush();
        }

        int groups() {
            return groups;
        }

        long bytes() {
            return bytes;
        }

        private void write(Object json) throws IOException {
            byte[] line = bytesOf(StrictJson.line(json));
            checksum.update(line);
            out.write(line);
        }
    }
}
