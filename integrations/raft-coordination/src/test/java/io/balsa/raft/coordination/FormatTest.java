package io.balsa.raft.coordination;

import static io.balsa.raft.coordination.CoordinationStateMachineTest.bytesOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.raft.Command;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The golden files hold the formats that logs, snapshots and clients in the field contain. Add files; never rewrite these. */
class FormatTest {

    private static final HexFormat HEX = HexFormat.of();

    private static final List<Operation> OPERATIONS = List.of(
            new Operation.Grant(0x0102030405060708L, 10_000),
            new Operation.Grant(7, 500),
            new Operation.Grant(8, 500),
            new Operation.Renew(7),
            new Operation.Revoke(8),
            new Operation.Renew(8),
            new Operation.Put("services/api/1", "10.0.0.1:80", 7, Operation.ANY_REVISION),
            new Operation.Put("config/colour", "gr\u00fcn \uD83C\uDF32", Operation.NO_LEASE, 0),
            new Operation.Put("old", "", Operation.NO_LEASE, 0),
            new Operation.Delete("old", 8),
            new Operation.Delete("old", 9),
            new Operation.Acquire(7, 1, "billing", "a"),
            new Operation.Acquire(0x0102030405060708L, 2, "billing", "b"),
            new Operation.Release(7, 3),
            new Operation.Acquire(7, 3, "billing", "c"));

    private static final List<Query> QUERIES = List.of(
            new Query.Get("config/colour"),
            new Query.Get("old"),
            new Query.Scan(""),
            new Query.HolderOf("billing"),
            new Query.RequestStatus(0x0102030405060708L, 2));

    private final CoordinationStateMachine machine = new CoordinationStateMachine();

    @Test
    void commandsAndResultsMatchTheGoldenFile() throws IOException {
        assertThat(applyAll()).isEqualTo(golden("commands-1.hex"));
        assertThat(golden("commands-1.hex"))
                .map(line -> Operation.decode(ByteBuffer.wrap(HEX.parseHex(line.substring(0, line.indexOf(' '))))))
                .isEqualTo(OPERATIONS);
    }

    @Test
    void theSnapshotMatchesTheGoldenFile() throws IOException {
        applyAll();

        assertThat(HEX.formatHex(bytesOf(machine.snapshot().orElseThrow()))).isEqualTo(HEX.formatHex(goldenSnapshot()));
    }

    @Test
    void theGoldenSnapshotGivesTheGoldenAnswers() throws IOException {
        machine.restore(new ByteArrayInputStream(goldenSnapshot()));

        assertThat(queryAll()).isEqualTo(golden("queries-1.hex"));
        assertThat(machine.nextDeadline()).isEqualTo(900);
        assertThat(bytesOf(machine.snapshot().orElseThrow())).isEqualTo(goldenSnapshot());
    }

    @Test
    void aRevocationAndItsSnapshotMatchTheGoldenFiles() throws IOException {
        applyAll();
        Operation revocation = new Operation.EndRenewals(7);

        Reply reply = RevocationTest.atLevel(4, () -> machine.execute(revocation, 16, 600));

        assertThat(golden("revocation-1.hex"))
                .containsExactly(HEX.formatHex(revocation.encode()) + " " + HEX.formatHex(reply.encode()));
        assertThat(HEX.formatHex(bytesOf(machine.snapshot().orElseThrow())))
                .isEqualTo(String.join("", golden("snapshot-2.hex")));
    }

    @Test
    void theGoldenSnapshotWithARevocationGivesTheGoldenPages() throws IOException {
        machine.restore(new ByteArrayInputStream(HEX.parseHex(String.join("", golden("snapshot-2.hex")))));

        assertThat(List.<Query>of(
                        new Query.KeysAfter("s", "a"),
                        new Query.LeasesBetween(1, 0x0102030405060708L),
                        new Query.RequestsAfter("b", "billing", 3)))
                .map(query -> HEX.formatHex(query.encode()) + " " + HEX.formatHex(machine.query(query.encode())))
                .isEqualTo(golden("pages-1.hex"));
    }

    @Test
    void theStatusCodesAndLimitsAreThoseOfVersionOne() throws Exception {
        assertThat(constants()).isEqualTo(golden("constants-1.txt"));
    }

    @Test
    void refusesEveryTruncatedOrExtendedCommand() {
        for (Operation operation : OPERATIONS) {
            byte[] bytes = operation.encode();
            for (int length = 0; length <= bytes.length + 1; length++) {
                if (length != bytes.length) {
                    assertRefused(Arrays.copyOf(bytes, length), "");
                }
            }
        }
    }

    @Test
    void refusesInvalidFields() {
        assertRefused(new Encoder().tag(2).tag(2).number(1).bytes(), "version 1");
        assertRefused(new Query.Get("a").encode(), "unknown type");
        assertRefused(Envelope.of(1).number(1).number(Long.MAX_VALUE).bytes(), "time to live");
        assertRefused(Envelope.of(2).number(0).bytes(), "lease id");
        assertRefused(Envelope.of(5).text("").number(0).bytes(), "a key must have");
        assertRefused(Envelope.of(5).number(-1).bytes(), "a key must have");
        assertRefused(Envelope.of(5).text("a").number(-2).bytes(), "revision");
        assertRefused(HEX.parseHex("010500000001ff0000000000000000"), "well-formed");
        assertRefused(Envelope.of(7).number(1).number(0).bytes(), "request number");
    }

    @Test
    void refusesEveryTruncatedSnapshotAndKeepsItsState() throws IOException {
        byte[] snapshot = goldenSnapshot();
        applyAll();

        for (int length = 0; length < snapshot.length; length++) {
            InputStream in = new ByteArrayInputStream(snapshot, 0, length);
            assertThatIOException().isThrownBy(() -> machine.restore(in));
        }

        assertThat(queryAll()).isEqualTo(golden("queries-1.hex"));
    }

    @Test
    void refusesTheSnapshotOfALaterVersion() throws IOException {
        byte[] snapshot = goldenSnapshot();
        snapshot[7] = 3;

        assertThatIOException()
                .isThrownBy(() -> machine.restore(new ByteArrayInputStream(snapshot)))
                .withMessageContaining("version 3");
    }

    private void assertRefused(byte[] command, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> machine.validate(ByteBuffer.wrap(command)))
                .withMessageContaining(reason);
        assertThat(Reply.decode(machine.apply(new Command(1, 1, ByteBuffer.wrap(command))))
                        .status())
                .isEqualTo(Status.MALFORMED);
    }

    /** Applies command n at index n and time 100 n. */
    List<String> applyAll() {
        List<String> lines = new ArrayList<>();
        for (Operation operation : OPERATIONS) {
            long index = lines.size() + 1L;
            Reply reply = machine.execute(operation, index, 100 * index);
            lines.add(HEX.formatHex(operation.encode()) + " " + HEX.formatHex(reply.encode()));
        }
        return lines;
    }

    List<String> queryAll() {
        return QUERIES.stream()
                .map(query -> HEX.formatHex(query.encode()) + " " + HEX.formatHex(machine.query(query.encode())))
                .toList();
    }

    static List<String> constants() throws IllegalAccessException {
        List<String> lines = new ArrayList<>();
        Stream.of(Status.values()).forEach(status -> lines.add(status + " " + status.code()));
        for (var limit : Limits.class.getDeclaredFields()) {
            if (!limit.isSynthetic()) {
                lines.add(limit.getName() + " " + limit.get(null));
            }
        }
        return lines.stream().sorted().toList();
    }

    private static byte[] goldenSnapshot() throws IOException {
        return HEX.parseHex(String.join("", golden("snapshot-1.hex")));
    }

    private static List<String> golden(String name) throws IOException {
        try (InputStream in = FormatTest.class.getResourceAsStream("/golden/" + name)) {
            return new String(in.readAllBytes(), UTF_8).lines().toList();
        }
    }
}
