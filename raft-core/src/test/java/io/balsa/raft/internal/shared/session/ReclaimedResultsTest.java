package io.balsa.raft.internal.shared.session;

import static io.balsa.raft.internal.shared.session.TableDriver.describe;
import static io.balsa.raft.internal.shared.session.TableDriver.refused;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a table does at library level 3 when a shared limit is reached. */
final class ReclaimedResultsTest {

    private static final SessionLimits LIMITS = new SessionLimits(5, 4, 6, 40, 60);
    private static final long LONG = 1_000_000;

    private final TableDriver driver = new TableDriver(LIMITS);
    private long oldest;
    private long newer;
    private long living;

    @BeforeEach
    void openSessions() {
        driver.scope = new SessionScope(3, 7);
        oldest = driver.open(LONG);
        newer = driver.open(LONG);
        living = driver.open(LONG);
    }

    /** The oldest session never sent its command 2. */
    private void fillCount() {
        for (long sequence : new long[] {1, 3, 4}) {
            driver.run(oldest, sequence, 0, "a");
        }
        for (long sequence = 1; sequence <= 3; sequence++) {
            driver.run(newer, sequence, 0, "b");
        }
    }

    @Test
    void theLeastRecentlyUsedSessionLosesItsResultsAndNoOtherDoes() {
        fillCount();

        assertThat(describe(driver.run(living, 1, 0, "c"))).startsWith("first");

        assertThat(driver.table.keptCount()).isEqualTo(4);
        assertThat(describe(driver.run(newer, 1, 0, "b"))).startsWith("again");
    }

    @Test
    void noCommandRunsUpToAForgottenNumberButLaterOnesDo() {
        fillCount();
        driver.run(living, 1, 0, "c");

        for (long sequence = 1; sequence <= 4; sequence++) {
            assertThat(driver.run(oldest, sequence, 0, "a")).isEqualTo(refused(SessionRefusal.ALREADY_ACKNOWLEDGED));
        }
        assertThat(describe(driver.run(oldest, 5, 0, "d"))).startsWith("first");
    }

    @Test
    void levelTwoStillRefusesTheCommand() {
        driver.scope = new SessionScope(2, 7);
        fillCount();

        assertThat(driver.run(living, 1, 0, "c")).isEqualTo(refused(SessionRefusal.TOO_MANY_UNACKNOWLEDGED));
    }

    @Test
    void aSessionDetectsDuplicatesAfterItsResultsAreReclaimed() {
        driver.run(oldest, 1, 0, "a".repeat(25));
        long appliedAt = driver.index;
        driver.run(newer, 1, 0, "b".repeat(25));

        driver.run(living, 1, 0, "c".repeat(25));

        assertThat(describe(driver.run(living, 1, 0, "c".repeat(25)))).startsWith("again");
        assertThat(describe(driver.run(newer, 1, 0, "b".repeat(25)))).startsWith("again");
        assertThat(driver.run(oldest, 1, 0, "a".repeat(25)))
                .isEqualTo(new SessionAnswer.ResultDropped(appliedAt, TableDriver.TERM));
    }

    @Test
    void aCaptureIsNotChangedByLaterReclaiming() throws IOException {
        driver.run(oldest, 1, 0, "a".repeat(35));
        SessionSection captured = driver.table.capture();
        byte[] before = bytesOf(captured);

        driver.run(living, 1, 0, "c".repeat(35));

        assertThat(bytesOf(captured)).isEqualTo(before);
    }

    @Test
    void journalsAndSnapshotsCarryIt() throws IOException {
        SplittableRandom random = new SplittableRandom(3);
        SessionTable journalled = new SessionTable(LIMITS);
        long[] ids = {oldest, newer, living, living};
        for (int step = 1; step <= 5_000; step++) {
            int client = random.nextInt(ids.length);
            if (random.nextInt(8) == 0) {
                ids[client] = driver.open(random.nextInt(5, 100));
            } else {
                long acknowledged = step / 20;
                driver.run(
                        ids[client], acknowledged + random.nextInt(1, 5), acknowledged, "x".repeat(random.nextInt(15)));
            }

            if (random.nextInt(4) == 0) {
                ByteArrayOutputStream changes = new ByteArrayOutputStream();
                driver.table.writeChanges(new DataOutputStream(changes));
                journalled.readChanges(input(changes.toByteArray()));
                byte[] snapshot = bytesOf(driver.table.capture());
                assertThat(bytesOf(journalled.capture())).isEqualTo(snapshot);
                assertThat(SessionTable.readFrom(input(snapshot), LIMITS).sizeBytes())
                        .isEqualTo(driver.table.sizeBytes())
                        .isEqualTo(journalled.sizeBytes());
            }
        }
    }

    private static DataInputStream input(byte[] bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes));
    }

    private static byte[] bytesOf(SessionSection section) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        section.writeTo(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }
}
