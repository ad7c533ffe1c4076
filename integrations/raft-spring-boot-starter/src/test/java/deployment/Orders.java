package deployment;

import io.balsa.raft.StateMachine;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.spring.RaftNodeCustomizer;
import io.balsa.raft.sqlite.SqliteMigration;
import io.balsa.raft.sqlite.SqliteService;
import io.balsa.raft.typed.Protocol;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** The application of {@link DeploymentDrillTest}. The {@code orders} properties stand for the differences between its builds. */
@SpringBootApplication
public class Orders {

    /** A command stores an order's number, and a query is SQL that selects one value. */
    static final Protocol<String, String, String, String> PROTOCOL =
            JacksonCodec.protocol(String.class, String.class, String.class, String.class);

    public static void main(String[] args) {
        SpringApplication.run(Orders.class, args);
    }

    @Bean
    RaftNodeCustomizer levels(@Value("${orders.migration:}") String migration) {
        return builder -> builder.applicationLevels(1, migration.isEmpty() ? 1 : 2);
    }

    @Bean
    StateMachine book(
            @Value("${orders.file}") String file,
            @Value("${orders.reply:stored}") String reply,
            @Value("${orders.migration:}") String migration) {
        return new SqliteService<>(PROTOCOL) {
            @Override
            public void initialize(Connection db) throws SQLException {
                update(db, "CREATE TABLE orders (number TEXT, state TEXT DEFAULT 'open')");
            }

            @Override
            public Map<Integer, SqliteMigration> migrations() {
                return migration.isEmpty() ? Map.of() : Map.of(2, db -> update(db, migration));
            }

            // Throws after the insert if the command is not a number. An error stops the node.
            @Override
            protected String execute(Connection db, String number) throws SQLException {
                try (PreparedStatement insert = db.prepareStatement("INSERT INTO orders (number) VALUES (?)")) {
                    insert.setString(1, number);
                    insert.executeUpdate();
                }
                if (number.equals("poison")) {
                    throw new LinkageError("a missing class");
                }
                return reply + " " + Long.parseLong(number);
            }

            @Override
            protected String read(Connection db, String sql) throws SQLException {
                try (Statement select = db.createStatement();
                        ResultSet rows = select.executeQuery(sql)) {
                    return rows.next() ? rows.getString(1) : "";
                }
            }
        }.stateMachine(Path.of(file));
    }

    private static void update(Connection db, String sql) throws SQLException {
        try (Statement statement = db.createStatement()) {
            statement.executeUpdate(sql);
        }
    }
}
