import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import io.balsa.raft.StateMachine;
import io.balsa.raft.remote.RaftClient;
import io.balsa.raft.remote.RaftEndpoint;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.http.client.ClientHttpRequestFactoryBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/** A web application with Actuator and the starter, for Spring Boot 3.5 and 4. */
@EnableAutoConfiguration
public class UnderBoot {

    private static final AtomicInteger CLOSES = new AtomicInteger();

    @Bean
    StateMachine database() {
        return new Database();
    }

    public static void main(String[] args) {
        try (var context = SpringApplication.run(UnderBoot.class, args)) {
            Service.expect(
                    JdkClientHttpRequestFactory.class,
                    ClientHttpRequestFactoryBuilder.detect().build().getClass());
            try (RaftClient client = RaftClient.of(
                    "shop", context.getBean(RaftEndpoint.class).uri().toString())) {
                Service.use(client);
            }
            RestClient actuator = RestClient.create(
                    "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + "/actuator");
            String health = actuator.get().uri("/health/raft").retrieve().body(String.class);
            Service.expect(true, health.contains("\"status\":\"UP\"") && health.contains("\"role\":\"LEADER\""));
            actuator.get().uri("/metrics/raft_has_leader").retrieve().toBodilessEntity();
        }
        Service.expect(1, CLOSES.get());
    }

    public static final class Database implements DurableStateMachine {

        @Override
        public byte[] apply(Command command) {
            return command.data();
        }

        @Override
        public void open(RecordSink stored) {}

        @Override
        public void commit(RecordChanges changes) {}

        @Override
        public void clear() {}

        @Override
        public void close() {
            CLOSES.incrementAndGet();
        }
    }
}
