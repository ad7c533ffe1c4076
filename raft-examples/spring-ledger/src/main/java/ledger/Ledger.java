package ledger;

import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.spring.LeaderJob;
import io.balsa.raft.typed.Protocol;
import java.time.Duration;
import ledger.Book.CollectFees;
import ledger.Book.Entry;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** One node of the replicated ledger. */
@SpringBootApplication
class Ledger {

    static final Protocol<Entry, Boolean, String, Long> PROTOCOL =
            JacksonCodec.protocol(Entry.class, Boolean.class, String.class, Long.class);

    public static void main(String[] args) {
        SpringApplication.run(Ledger.class, args);
    }

    @Bean
    static StateMachine book() {
        return new Accounts();
    }

    @Bean
    LeaderJob collectFees(RaftNode node) {
        var ledger = PROTOCOL.client(node);
        return LeaderJob.every(Duration.ofSeconds(5), term -> ledger.proposeInTerm(term, new CollectFees()));
    }
}
