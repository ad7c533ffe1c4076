package sqliteledger;

import io.balsa.raft.StateMachine;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.sqlite.SqliteService;
import io.balsa.raft.typed.Protocol;
import java.nio.file.Path;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import sqliteledger.Book.Entry;

/** One node of a replicated ledger on SQLite. */
@SpringBootApplication
public class Ledger {

    public static final Protocol<Entry, Boolean, String, Long> PROTOCOL =
            JacksonCodec.protocol(Entry.class, Boolean.class, String.class, Long.class);

    public static void main(String[] args) {
        SpringApplication.run(Ledger.class, args);
    }

    @Bean
    static StateMachine book(@Value("${ledger.file}") String file) {
        var service = SqliteService.of(PROTOCOL, Book::create, Book::post, Book::balance);
        return service.stateMachine(Path.of(file));
    }
}
