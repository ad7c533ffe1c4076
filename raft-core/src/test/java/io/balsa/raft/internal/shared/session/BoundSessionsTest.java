package io.balsa.raft.internal.shared.session;

import static io.balsa.raft.internal.shared.session.TableDriver.describe;
import static io.balsa.raft.internal.shared.session.TableDriver.refused;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Session ids at library level 3. */
final class BoundSessionsTest {

    /** Session 1, and the session that history 7 opens at index 2, with one result. */
    private static final String GOLDEN = "0200000002"
            + "000000000000000100000000000000640000000000000001000000000000000000000000"
            + "54e115049ec2592600000000000000640000000000000003000000000000000000000001"
            + "00000000000000010000000000000003000000000000000700000001c1d0433000000003313a61";

    private final TableDriver driver = new TableDriver(SessionLimits.STANDARD);

    @Test
    void anIdOfAnotherHistoryOrOfALowerLevelIsUnknown() {
        TableDriver other = new TableDriver(SessionLimits.STANDARD);
        other.scope = new SessionScope(3, 9);
        driver.scope = new SessionScope(3, 7);
        long foreign = other.open(100);

        driver.open(100);

        assertThat(driver.run(foreign, 1, 0, "a")).isEqualTo(refused(SessionRefusal.SESSION_EXPIRED));
        assertThat(driver.run(1, 1, 0, "a")).isEqualTo(refused(SessionRefusal.SESSION_EXPIRED));
    }

    @Test
    void aSessionSurvivesTheActivation() {
        long session = driver.open(100);
        driver.run(session, 1, 0, "a");

        driver.scope = new SessionScope(3, 7);

        assertThat(describe(driver.run(session, 1, 0, "a"))).startsWith("again");
    }

    @Test
    void theJournalRecordsThatAllSessionsEnded() throws IOException {
        SessionTable journalled = new SessionTable();
        driver.scope = new SessionScope(3, 7);
        driver.open(100);
        save(journalled);

        driver.table.endAll();
        save(journalled);

        assertThat(journalled.size()).isZero();
    }

    @Test
    void theFormatIsStable() throws IOException {
        driver.open(100);
        driver.scope = new SessionScope(3, 7);
        long bound = driver.open(100);
        driver.run(bound, 1, 0, "a");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        driver.table.capture().writeTo(new DataOutputStream(bytes));

        assertThat(HexFormat.of().formatHex(bytes.toByteArray())).isEqualTo(GOLDEN);
        TableDriver restored =
                new TableDriver(SessionTable.readFrom(input(HexFormat.of().parseHex(GOLDEN))));
        restored.skip(3);
        assertThat(describe(restored.run(bound, 1, 0, "a"))).isEqualTo("again 3/7 1:a");
    }

    private void save(SessionTable journalled) throws IOException {
        ByteArrayOutputStream changes = new ByteArrayOutputStream();
        driver.table.writeChanges(new DataOutputStream(changes));
        journalled.readChanges(input(changes.toByteArray()));
    }

    private static DataInputStream input(byte[] bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes));
    }
}
