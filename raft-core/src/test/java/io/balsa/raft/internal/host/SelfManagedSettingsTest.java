package io.balsa.raft.internal.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SelfManagedSettingsTest {

    private static final MembershipPolicy POLICY = MembershipPolicy.voters(3);

    @Test
    void aPolicyNeedsAnOddNumberAndPositiveDurations() {
        for (int voters : new int[] {-1, 1, 4, 11}) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> MembershipPolicy.voters(voters))
                    .withMessageContaining("odd number from 3 to 9");
        }
        assertThatIllegalArgumentException()
                .isThrownBy(() -> POLICY.replaceAfter(Duration.ZERO))
                .withMessageContaining("replaceAfter");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> POLICY.removeAfter(Duration.ofSeconds(Long.MAX_VALUE)))
                .withMessageContaining("removeAfter");
    }

    @Test
    void theBuilderNamesEveryMistake() {
        RaftNode.Builder builder = RaftNode.builder()
                .id(1)
                .member(1, "a")
                .member(2, "b")
                .join()
                .selfManaged("b", POLICY.replaceAfter(Duration.ofMillis(20)).removeAfter(Duration.ofMillis(10)));

        assertThatIllegalArgumentException()
                .isThrownBy(builder::build)
                .withMessageContainingAll(
                        "at least two election timeouts",
                        "at least replaceAfter",
                        "selfManaged and join",
                        "at least 3 initial voters",
                        "list node 1 at a",
                        "list node 2 at b");
    }

    @Test
    void aHostRefusesTheOptionAndKeepsNoGroup() {
        try (Hosts hosts = new Hosts()) {
            hosts.settings = builder -> builder.groups((group, replica) -> replica.selfManaged("host1", POLICY));
            RaftHost host = hosts.start(1);

            assertThatThrownBy(() -> host.create(0, Hosts.THREE).join())
                    .hasStackTraceContaining("selfManaged is not available on a RaftHost");
            assertThat(host.groups()).isEmpty();
        }
    }
}
