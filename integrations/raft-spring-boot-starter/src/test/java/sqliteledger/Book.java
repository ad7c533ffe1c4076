package sqliteledger;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/** The business logic: account balances in cents, in SQL. */
public final class Book {

    public sealed interface Entry {}

    public record Deposit(String account, long cents) implements Entry {}

    public record Transfer(String from, String to, long cents) implements Entry {}

    private Book() {}

    static void create(Connection db) throws SQLException {
        try (Statement create = db.createStatement()) {
            create.executeUpdate("CREATE TABLE accounts (name TEXT PRIMARY KEY, cents INTEGER NOT NULL)");
        }
    }

    /** Returns whether the entry was accepted. */
    static boolean post(Connection db, Entry entry) throws SQLException {
        if (entry instanceof Deposit deposit) {
            return credit(db, deposit.account(), deposit.cents());
        }
        Transfer transfer = (Transfer) entry;
        if (balance(db, transfer.from()) < transfer.cents() || !credit(db, transfer.to(), transfer.cents())) {
            return false;
        }
        add(db, transfer.from(), -transfer.cents());
        return true;
    }

    static long balance(Connection db, String account) throws SQLException {
        try (PreparedStatement select = db.prepareStatement("SELECT cents FROM accounts WHERE name = ?")) {
            select.setString(1, account);
            try (ResultSet rows = select.executeQuery()) {
                return rows.next() ? rows.getLong(1) : 0;
            }
        }
    }

    private static boolean credit(Connection db, String account, long cents) throws SQLException {
        if (cents <= 0 || cents > Long.MAX_VALUE - balance(db, account)) {
            return false;
        }
        add(db, account, cents);
        return true;
    }

    private static void add(Connection db, String account, long cents) throws SQLException {
        String sql = "INSERT INTO accounts VALUES (?, ?) ON CONFLICT DO UPDATE SET cents = cents + excluded.cents";
        try (PreparedStatement upsert = db.prepareStatement(sql)) {
            upsert.setString(1, account);
            upsert.setLong(2, cents);
            upsert.executeUpdate();
        }
    }
}
