package io.balsa.raft.sqlite.integrity;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.raft.internal.shared.io.Cleanup;
import io.balsa.raft.sqlite.jdbc.Sqlite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.zip.CRC32C;

/**
 * Notices a schema whose text has changed although SQLite has counted no change. A flipped bit in a name passes
 * {@code integrity_check}, but breaks every statement that uses the name. The checksum is kept in a file of its own, and losing that
 * file only skips one comparison. Not thread-safe.
 */
public final class SchemaChecksum {

    private final Path file;

    public SchemaChecksum(Path file) {
        this.file = file;
    }

    /**
     * Compares the schema with the one that was last seen at the same {@code schema_version}, or else records it.
     *
     * @throws SQLException with the code {@code SQLITE_CORRUPT} if they differ
     */
    public void compare(Connection db) throws IOException, SQLException {
        String version = Sqlite.number(db, "PRAGMA schema_version") + " ";
        String current = version + String.format(Locale.ROOT, "%08x\n", checksum(db));
        String recorded = Files.exists(file) ? Files.readString(file, ISO_8859_1) : "";
        if (recorded.equals(current)) {
            return;
        }
        if (recorded.startsWith(version) && recorded.length() == current.length()) {
            throw IntegrityCheck.corrupt("the schema's text has changed, but its version has not");
        }
        try {
            Files.writeString(file, current, ISO_8859_1);
        } catch (IOException _) {
            forget(); // a full disk must not keep the node from starting
        }
    }

    /** The database was replaced, so its versions say nothing about the recorded one. */
    public void forget() throws IOException {
        if (!Cleanup.tryDelete(file)) {
            Files.writeString(file, "", ISO_8859_1);
        }
    }

    private static long checksum(Connection db) throws SQLException {
        CRC32C crc = new CRC32C();
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery(
                        "SELECT CAST(concat_ws(' ', type, name, tbl_name, sql, '') AS BLOB) FROM sqlite_schema ORDER BY name, type")) {
            while (rows.next()) {
                crc.update(rows.getBytes(1));
            }
        }
        return crc.getValue();
    }
}
