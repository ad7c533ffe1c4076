package io.balsa.raft.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.sqlite.SQLiteJDBCLoader;

final class EngineVersionTest {

    @Test
    void theBomManagesTheVersionThatTheAdapterReports() {
        String engine = new SqliteStateMachine(Path.of("unused.db"), new Script("", "")).engineVersion();
        String driver = SQLiteJDBCLoader.getVersion();

        assertThat(engine).isEqualTo("SQLite " + driver.substring(0, driver.lastIndexOf('.')));
        assertThat(Path.of("../raft-bom/pom.xml")).content().contains("<version>" + driver + "</version>");
    }
}
