package io.balsa.raft.internal.core;

import static io.balsa.raft.internal.core.Setup.ONE;
import static io.balsa.raft.internal.core.Setup.THREE;
import static io.balsa.raft.internal.core.Setup.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.InstallSnapshot;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A follower catches up over a link with a bandwidth and a delay, on virtual time. Heartbeats overtake entries and chunks. */
final class CatchUpOverLinksTest {

    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1000 * MILLI;
    private static final int CHUNK = 128 << 10;
    private static final int WINDOW = 8 * CHUNK;
    private static final int ENTRIES = 8;

    private record InFlight(Message message, long arrivalNanos) {}

    private final Deque<InFlight> link = new ArrayDeque<>();
    private TestServer leader = server(ONE, ENTRIES, WINDOW, 0);
    private final TestServer voter = server(TWO, ENTRIES, WINDOW, 0);
    private TestServer follower = server(THREE, 0, WINDOW, 0);
    private Predicate<Message> loses = message -> false;
    private boolean connected;
    private boolean stores = true;
    private long bytesPerSecond = 500_000;
    private long delayNanos;
    private long freeNanos;
    private long sentBytes;
    private long maxBytesInFlight;
    private int maxMessagesInFlight;

    @ParameterizedTest
    @CsvSource({"5000000, 150, 10000000", "500000, 2, 3000000", "500000, 600, 5000000", "10000, 2, 1000000"})
    @Tag("long")
    void aSnapshotFillsTheLinkAndIsSentOnce(long rate, long delayMillis, long size) {
        bytesPerSecond = rate;
        delayNanos = delayMillis * MILLI;
        beginSnapshot(size);

        long nanos = catchUp();

        assertThat(sentBytes).isEqualTo(size);
        assertThat(size * SECOND / nanos).isGreaterThan(rate * 8 / 10);
        assertThat(maxBytesInFlight).isLessThanOrEqualTo(WINDOW);
    }

    @Test
    void aSnapshotKeepsTheQueueOfAThinLinkShort() {
        beginSnapshot(4_000_000);
        runUntil(() -> sentBytes > 2_000_000);
        maxBytesInFlight = 0;

        catchUp();

        assertThat(maxBytesInFlight).isLessThan(bytesPerSecond / 2);
    }

    @Test
    void aWindowKeepsTheRateLimit() {
        leader = server(ONE, ENTRIES, WINDOW, 1_000_000);
        bytesPerSecond = 100_000_000;
        delayNanos = 150 * MILLI;
        beginSnapshot(4_000_000);

        assertThat(catchUp()).isBetween(3900 * MILLI, 4400 * MILLI);
    }

    @ParameterizedTest
    @CsvSource({"0, 131072", "80000, 80000"})
    void aFollowerGetsNoMoreThanItAnnouncesOrElseOneChunk(int announced, long expected) {
        follower = server(THREE, 0, announced, 0);
        bytesPerSecond = 30_000;
        beginSnapshot(500_000);

        catchUp();

        assertThat(maxBytesInFlight).isEqualTo(expected);
        assertThat(sentBytes).isEqualTo(500_000);
    }

    @Test
    void aStalledDiskCausesNoResend() {
        beginSnapshot(1_000_000);
        stores = false;
        runUntil(() -> leader.nowNanos() > 60 * SECOND);
        stores = true;

        catchUp();

        assertThat(sentBytes).isEqualTo(1_000_000);
    }

    @Test
    void aSnapshotBehindALongQueueIsSentOnce() {
        elect();
        leader.takeSnapshot(ENTRIES + 1, 20_000);
        connected = true;
        delayNanos = 12 * SECOND;

        catchUp();

        assertThat(sentBytes).isEqualTo(20_000);
    }

    @Test
    void aLostChunkCostsAtMostOneWindow() {
        beginSnapshot(3_000_000);
        runUntil(() -> sentBytes > 1_500_000);
        loseNextPayload();

        catchUp();

        assertThat(sentBytes).isBetween(3_000_001L, 3_000_000 + maxBytesInFlight);
    }

    @Test
    void entriesThatHeartbeatsOvertakeAreSentOnce() {
        bytesPerSecond = 2_000;
        elect();
        connected = true;

        catchUp();

        assertThat(sentBytes).isBetween(80_000L, 81_000L);
        assertThat(maxMessagesInFlight).isLessThan(80); // of 400 heartbeats
    }

    @Test
    void aLostProbeIsSentAgain() {
        elect();
        connected = true;
        loseNextPayload();

        catchUp();

        assertThat(sentBytes).isBetween(90_000L, 91_000L);
    }

    @Test
    void entriesThatRepairALogAreSentOnce() {
        elect();
        connected = true;
        catchUp();
        sentBytes = 0;
        bytesPerSecond = 5_000;

        follower.restartCorrupted(1, 3);
        catchUp();

        assertThat(sentBytes).isBetween(80_000L, 81_000L);
    }

    private static TestServer server(NodeId id, int entries, int windowBytes, long rateLimit) {
        long never = Long.MAX_VALUE / 4;
        CoreOptions options = new CoreOptions(
                0, never, never, never, 0, CHUNK, rateLimit, /* hosted= */ false, windowBytes, Integer.MAX_VALUE);
        SendWindow window = new SendWindow(256, 1000, WINDOW);
        CoreSettings settings = new CoreSettings(
                SECOND,
                100 * MILLI,
                /* preVote= */ true,
                /* checkQuorum= */ true,
                11_000,
                window,
                WINDOW,
                WINDOW,
                options);
        TestDisk disk = new TestDisk(LogPosition.ZERO);
        disk.write(new HardState(1, Optional.empty()));
        for (int index = 1; index <= entries; index++) {
            disk.write(Setup.run(index, 1, "x".repeat(10_000)));
        }
        return new TestServer(id, settings, Setup.cluster(3).initialMembership(), disk, id.value());
    }

    private void elect() {
        leader.advanceToDeadline();
        runUntil(() -> leader.core().commitIndex() > ENTRIES);
    }

    private void beginSnapshot(long size) {
        elect();
        leader.takeSnapshot(ENTRIES + 1, size);
        connected = true;
        runUntil(() -> sentBytes > 0);
    }

    private void loseNextPayload() {
        loses = message -> payloadBytes(message) > 0;
        long before = sentBytes;
        runUntil(() -> sentBytes > before);
        loses = message -> false;
    }

    /** Returns the time that it took. */
    private long catchUp() {
        long startNanos = leader.nowNanos();
        runUntil(() -> follower.core().lastIndex() > ENTRIES);
        return leader.nowNanos() - startNanos;
    }

    private void runUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(leader.nowNanos()).isLessThan(200 * SECOND);
            while (!link.isEmpty() && link.element().arrivalNanos <= leader.nowNanos()) {
                follower.receive(link.remove().message);
            }
            if (stores) {
                follower.storeChunks();
            }
            for (TestServer server : List.of(follower, voter, leader)) {
                server.advanceTime(5 * MILLI);
                server.completeLoads();
                server.sync();
                server.takeSent().forEach(this::route);
            }
        }
    }

    private void route(Message message) {
        if (!message.to().equals(THREE)) {
            (message.to().equals(ONE) ? leader : voter).receive(message);
        } else if (connected && (message instanceof AppendEntries || message instanceof InstallSnapshot)) {
            transmit(message);
        } else if (connected) {
            follower.receive(message);
        }
    }

    private void transmit(Message message) {
        sentBytes += payloadBytes(message);
        freeNanos = Math.max(freeNanos, leader.nowNanos()) + payloadBytes(message) * SECOND / bytesPerSecond;
        if (!loses.test(message)) {
            link.add(new InFlight(message, freeNanos + delayNanos));
        }
        maxMessagesInFlight = Math.max(maxMessagesInFlight, link.size());
        maxBytesInFlight = Math.max(
                maxBytesInFlight,
                link.stream().mapToLong(each -> payloadBytes(each.message)).sum());
    }

    private static long payloadBytes(Message message) {
        return message instanceof AppendEntries append
                ? append.runs().stream().mapToLong(EntryRun::sizeBytes).sum()
                : ((InstallSnapshot) message).data().size();
    }
}
