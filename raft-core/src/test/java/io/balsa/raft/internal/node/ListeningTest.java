package io.balsa.raft.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftHealth.Kind;
import io.balsa.raft.RaftHealth.Problem;
import io.balsa.raft.internal.runtime.agent.NodeParts;
import io.balsa.raft.transport.Transport;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("ListeningTest: Before it bootstraps, an empty self-managed node")
final class ListeningTest {

    private static final RaftConfig CONFIG = SteppedNode.config()
            .electionTimeout(Duration.ofSeconds(1))
            .preVote(true)
            .build();

    @AutoClose
    private SteppedCluster cluster;

    private void start(Map<String, Duration> reconnectTimes) {
        cluster = new SteppedCluster(
                SteppedNode.voters(1, 2, 3),
                CONFIG,
                parts -> new NodeParts(
                        parts.cluster(),
                        parts.self(),
                        parts.initialMembership(),
                        parts.stateMachine(),
                        parts.storage(),
                        reporting(reconnectTimes, parts.transport()),
                        parts.config(),
                        parts.callbackExecutor(),
                        parts.events(),
                        parts.options().selfManaged("local:" + parts.self().value(), MembershipPolicy.voters(3))));
    }

    private static Transport reporting(Map<String, Duration> reconnectTimes, Transport transport) {
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(),
                new Class<?>[] {Transport.class},
                (proxy, method, arguments) ->
                        method.getName().equals("reconnectTime") && reconnectTimes.containsKey(arguments[0])
                                ? reconnectTimes.get(arguments[0])
                                : method.invoke(transport, arguments));
    }

    private List<String> reasonsToWait(long id) {
        return cluster.node(id).health().problems().stream()
                .filter(problem -> problem.kind() == Kind.AWAITS_MEMBERS)
                .map(Problem::sentence)
                .toList();
    }

    private void assertListensFor(Duration time, String sentence) {
        cluster.advance(time.minusMillis(200));
        assertThat(cluster.node(1).status().lastIndex()).isZero();
        assertThat(reasonsToWait(1)).singleElement().asString().endsWith(sentence);

        cluster.advance(Duration.ofSeconds(4));
        assertThat(cluster.node(1).status().commitIndex()).isPositive();
        assertThat(reasonsToWait(1)).isEmpty();
    }

    @Test
    @Tag("long")
    void listensForFiveElectionTimeoutsIfTheTransportReportsNoTime() {
        start(Map.of());

        assertListensFor(
                Duration.ofSeconds(5),
                "it has just started, and listens for 5 s for nodes with data, because such a node may need several"
                        + " election timeouts to call");
    }

    @Test
    @Tag("long")
    void outlastsTheReconnectionToTheSlowestInitialMember() {
        start(Map.of("local:2", Duration.ofSeconds(40), "local:3", Duration.ofSeconds(10)));

        assertListensFor(
                Duration.ofSeconds(41),
                "it has just started, and listens for 41 s for nodes with data, because such a node may need 40 s to"
                        + " reconnect to local:2");
    }

    @Test
    void reportsTheListeningTimeWhileItAlsoWaitsForAMember() {
        start(Map.of("local:1", Duration.ofSeconds(40)));

        cluster.stop(3);
        cluster.advance(Duration.ofSeconds(10));

        assertThat(reasonsToWait(1)).singleElement().asString().contains("waits for node 3", "listens for 41 s");
    }
}
