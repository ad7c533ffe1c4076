package io.balsa.raft.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.sqlite.SqliteCommands;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.TreeMap;

/** Account balances and a journal of transfers, in SQLite. */
final class Ledger implements SqliteCommands {

    private static final String ADD =
            "INSERT INTO accounts VALUES (?, ?) ON CONFLICT DO UPDATE SET balance = balance + excluded.balance";

    @Override
    public void initialize(Connection db) throws SQLException {
        update(db, "CREATE TABLE accounts (name TEXT PRIMARY KEY, balance INTEGER NOT NULL)");
        update(db, "CREATE TABLE journal (log_index INTEGER PRIMARY KEY, payer, payee, amount, memo)");
    }

    @Override
    public byte[] apply(Connection db, Command command) throws SQLException {
        Transfer transfer = Transfer.parse(command.buffer());
        if (!transfer.from().equals(Transfer.BANK) && balance(db, transfer.from()) < transfer.amount()) {
            return "insufficient funds".getBytes(UTF_8);
        }
        update(db, ADD, transfer.from(), -transfer.amount());
        update(db, ADD, transfer.to(), transfer.amount());
        addToJournal(db, command.index(), transfer);
        return "ok".getBytes(UTF_8);
    }

    static Map<String, Long> balances(Connection db) throws SQLException {
        Map<String, Long> balances = new TreeMap<>();
        try (PreparedStatement select = db.prepareStatement("SELECT name, balance FROM accounts");
                ResultSet rows = select.executeQuery()) {
            while (rows.next()) {
                balances.put(rows.getString(1), rows.getLong(2));
            }
        }
        return balances;
    }

    private static long balance(Connection db, String name) throws SQLException {
        try (PreparedStatement select = db.prepareStatement("SELECT balance FROM accounts WHERE name = ?")) {
            select.setString(1, name);
            try (ResultSet rows = select.executeQuery()) {
                return rows.next() ? rows.getLong(1) : 0;
            }
        }
    }

    private static void addToJournal(Connection db, long index, Transfer transfer) throws SQLException {
        String sql = "INSERT INTO journal VALUES (?, ?, ?, ?, ?)";
        update(db, sql, index, transfer.from(), transfer.to(), transfer.amount(), transfer.memo());
    }

    private static void update(Connection db, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = db.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            statement.executeUpdate();
        }
    }
}
