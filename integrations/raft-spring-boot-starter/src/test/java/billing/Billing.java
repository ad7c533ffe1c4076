package billing;

import io.balsa.raft.coordination.Coordinator;
import io.balsa.raft.coordination.Hold;
import java.time.Duration;
import java.util.Optional;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The guide's service: each process registers, follows its peers and a flag, and one of them runs the job. */
@SpringBootApplication
@EnableScheduling
public class Billing {
    private final Invoices invoices = new Invoices();
    private volatile Optional<Hold> turn = Optional.empty();

    Billing(Coordinator coordinator, @Value("${billing.url}") String url) {
        coordinator.register("services/billing/" + url, url, Duration.ofSeconds(10));
        coordinator.follow("services/billing/", invoices::onInstances);
        coordinator.follow("flags/", invoices::onFlags);
        coordinator.campaign("invoices", url, Duration.ofSeconds(10), hold -> turn = Optional.of(hold));
    }

    @Scheduled(fixedDelay = 200)
    void sendInvoices() {
        turn.filter(Hold::isValid).ifPresent(hold -> invoices.send(hold.token()));
    }

    public static void main(String[] args) {
        SpringApplication.run(Billing.class, args);
    }
}
