package io.balsa.raft.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftHost;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.fixtures.nodes.Counter;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.cumulative.CumulativeTimer;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.core.instrument.distribution.pause.PauseDetector;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@DisplayName("DurationTimersTest: The latency histograms")
@Timeout(60)
class DurationTimersTest {

    private static final List<String> KINDS = List.of("commit", "apply", "sync", "read", "snapshot");

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    @AutoClose
    private final Nodes nodes = new Nodes("test");

    @Test
    @DisplayName("are Prometheus histograms with buckets, a sum and a count")
    void arePrometheusHistograms() {
        RaftNode node = nodes.start(nodes.builder(1, 1).stateMachine(new Counter()));
        new RaftMeterBinder(node).bindTo(registry);

        use(node);

        for (String kind : KINDS) {
            String name = "raft_" + kind + "_duration_seconds";
            await().until(() -> timer(name).count() > 0);
            assertThat(registry.scrape())
                    .contains(
                            "# TYPE " + name + " histogram",
                            name + "_bucket{le=\"0.25\"}",
                            name + "_sum ",
                            name + "_count ");
        }
    }

    @Test
    @DisplayName("show one slow command after many fast ones")
    @Tag("long")
    void showASlowdown() {
        RaftNode node = nodes.start(nodes.builder(1, 1)
                .stateMachine(command -> new CompletableFuture<byte[]>()
                        .completeOnTimeout(new byte[0], command.data()[0], TimeUnit.MILLISECONDS)
                        .join()));
        RaftMeterBinder binder = bind(node);
        node.awaitLeader().join();
        for (int i = 0; i < 200; i++) {
            node.propose(new byte[1]).join();
        }
        binder.refresh();
        double before = appliedInMoreThan100Millis();

        node.propose(new byte[] {120}).join();

        await().until(() -> appliedInMoreThan100Millis() > before);
    }

    @Test
    @DisplayName("time linearizable and lease reads, but no local ones")
    void timeConfirmedReads() {
        RaftNode node = nodes.start(nodes.builder(1, 1));
        node.awaitLeader().join();
        RaftMeterBinder binder = bind(node);

        for (ReadPolicy policy : ReadPolicy.values()) {
            node.read(policy, () -> 0).join();
        }
        binder.refresh();

        assertThat(timer("raft_read_duration_seconds").count()).isEqualTo(2);
    }

    @Test
    @DisplayName("of a host keep the samples of a deleted group")
    void outliveAGroup() {
        RaftHost host = startHost();
        new RaftHostMeterBinder(host).bindTo(registry);
        use(host.group(1));
        List<Long> before = await().until(this::hostCounts, counts -> !counts.contains(0L));

        host.destroy(1).join();

        assertThat(hostCounts())
                .zipSatisfy(before, (now, earlier) -> assertThat(now).isGreaterThanOrEqualTo(earlier));
    }

    @Test
    @DisplayName("of a host cover all groups, also through a proxy, and those of a group cover only that group")
    void separateGroupAndHost() {
        RaftHost host = startHost();
        RaftHost proxy = (RaftHost) Proxy.newProxyInstance(
                RaftHost.class.getClassLoader(),
                new Class<?>[] {RaftHost.class},
                (self, method, arguments) -> method.invoke(host, arguments));
        RaftHostMeterBinder ofHost = new RaftHostMeterBinder(proxy);
        ofHost.bindTo(registry);
        RaftMeterBinder ofGroup = bind(host.group(1));

        host.group(1).barrier().join();
        host.group(2).barrier().join();
        ofHost.refresh();
        ofGroup.refresh();

        assertThat(timer("raft_read_duration_seconds").count()).isEqualTo(1);
        assertThat(timer("raft_host_read_duration_seconds").count()).isEqualTo(2);
    }

    @Test
    @DisplayName("count once if the binder is bound twice, and stop when it closes")
    void stopWithTheBinder() {
        RaftNode node = nodes.start(nodes.builder(1, 1));
        node.awaitLeader().join();
        RaftMeterBinder binder = new RaftMeterBinder(node);
        binder.bindTo(registry);
        binder.bindTo(registry);
        Timer reads = timer("raft_read_duration_seconds");

        node.barrier().join();
        binder.refresh();
        binder.close();
        node.barrier().join();

        assertThat(reads.count()).isEqualTo(1);
    }

    @Test
    @DisplayName("count once if a node has two binders")
    void twoBinders() {
        RaftNode node = startLeader();
        List<RaftMeterBinder> binders = List.of(bind(node), bind(node));

        node.barrier().join();
        binders.forEach(RaftMeterBinder::refresh);

        assertThat(timer("raft_read_duration_seconds").count()).isEqualTo(1);
    }

    @Test
    @DisplayName("leave an application's timer of the same name alone")
    void applicationTimer() {
        registry.timer("raft.commit.duration").record(7, TimeUnit.SECONDS);
        RaftNode node = startLeader();
        RaftMeterBinder binder = bind(node);

        node.propose(new byte[8]).join();
        binder.refresh();

        assertThat(registry.scrape())
                .contains("raft_commit_duration_seconds_sum 7.0\n", "raft_apply_duration_seconds_bucket")
                .doesNotContain("raft_commit_duration_seconds_bucket");
    }

    @Test
    @DisplayName("name no unit, because a registry may count in another")
    void nameNoUnit() {
        MeterRegistry other = new SimpleMeterRegistry();

        new RaftMeterBinder(startLeader()).bindTo(other);

        assertThat(other.find("raft_apply_duration").timer()).isNotNull();
    }

    @Test
    @DisplayName("keep recording, and the node keeps running, if the registry throws")
    void throwingRegistry() {
        RaftNode node = startLeader();
        AtomicInteger calls = new AtomicInteger();
        new RaftMeterBinder(node).bindTo(recordingBy(() -> {
            if (calls.incrementAndGet() % 2 == 0) {
                throw new NoClassDefFoundError("org/HdrHistogram/Histogram");
            }
            throw new IllegalStateException("the tracer is not available");
        }));

        for (int i = 0; i < 5; i++) {
            node.barrier().join();
        }

        await().until(() -> calls.get() >= 5);
        assertThat(node.health().ready()).isTrue();
    }

    @Test
    @DisplayName("stall neither the node nor close if the registry blocks, and their thread ends afterwards")
    void blockingRegistry() {
        RaftNode node = startLeader();
        CompletableFuture<Thread> recorder = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        RaftMeterBinder binder = new RaftMeterBinder(node);
        binder.bindTo(recordingBy(() -> {
            recorder.complete(Thread.currentThread());
            released.join();
        }));

        try {
            node.barrier().join();
            recorder.join();
            use(node);
            binder.close();
        } finally {
            released.complete(true);
        }

        await().until(() -> !recorder.join().isAlive());
    }

    @Test
    @DisplayName("of all binders of a registry share one thread, which ends with the last binder")
    @Tag("long")
    void oneThreadPerRegistry() {
        RaftHost host = startHost();
        List<Thread> recorders = new CopyOnWriteArrayList<>();
        MeterRegistry shared = recordingBy(() -> recorders.add(Thread.currentThread()));
        RaftMeterBinder first = new RaftMeterBinder(host.group(1), Tags.of("group", "1"));
        RaftMeterBinder second = new RaftMeterBinder(host.group(2), Tags.of("group", "2"));
        first.bindTo(shared);
        second.bindTo(shared);

        host.group(1).barrier().join();
        await().until(() -> !recorders.isEmpty());
        first.close();
        int before = recorders.size();
        for (int i = 0; i < 50; i++) {
            host.group(2).barrier().join();
        }
        await().until(() -> recorders.size() >= before + 50);
        second.close();

        assertThat(recorders).containsOnly(recorders.get(0));
        await().until(() -> !recorders.get(0).isAlive());
    }

    @Test
    @DisplayName("drop the newest samples if their queue is full, and then take more")
    void fullQueue() {
        Timer timer = registry.timer("any");
        DurationQueue queue = new DurationQueue();
        List<Long> recorded = new ArrayList<>();
        for (int i = 0; i <= DurationQueue.CAPACITY; i++) {
            queue.offer(timer, i);
        }

        queue.drainTo((target, nanos) -> recorded.add(nanos));
        queue.offer(timer, 7);
        queue.drainTo((target, nanos) -> recorded.add(nanos));

        assertThat(recorded)
                .hasSize(DurationQueue.CAPACITY + 1)
                .startsWith(0L)
                .endsWith(DurationQueue.CAPACITY - 1L, 7L);
    }

    private static MeterRegistry recordingBy(Runnable hook) {
        return new SimpleMeterRegistry() {
            @Override
            protected Timer newTimer(Meter.Id id, DistributionStatisticConfig config, PauseDetector detector) {
                return new CumulativeTimer(id, clock, config, detector, TimeUnit.SECONDS) {
                    @Override
                    protected void recordNonNegative(long amount, TimeUnit unit) {
                        hook.run();
                    }
                };
            }
        };
    }

    private RaftNode startLeader() {
        RaftNode node = nodes.start(nodes.builder(1, 1).stateMachine(new Counter()));
        node.awaitLeader().join();
        return node;
    }

    private RaftMeterBinder bind(RaftNode node) {
        RaftMeterBinder binder = new RaftMeterBinder(node);
        binder.bindTo(registry);
        return binder;
    }

    private RaftHost startHost() {
        RaftHost host = nodes.start(nodes.hostBuilder(8).stateMachines(group -> new Counter()));
        for (int group = 1; group <= 2; group++) {
            host.create(group, List.of(Member.of(8, "eight")))
                    .join()
                    .awaitLeader()
                    .join();
        }
        return host;
    }

    private static void use(RaftNode node) {
        node.awaitLeader().join();
        node.propose(new byte[8]).join();
        node.barrier().join();
        node.snapshots().trigger().join();
    }

    private List<Long> hostCounts() {
        return KINDS.stream()
                .map(kind -> timer("raft_host_" + kind + "_duration_seconds").count())
                .toList();
    }

    private double appliedInMoreThan100Millis() {
        List<String> lines = registry.scrape().lines().toList();
        return bucket(lines, "+Inf") - bucket(lines, "0.1");
    }

    private static double bucket(List<String> lines, String bound) {
        String series = "raft_apply_duration_seconds_bucket{le=\"" + bound + "\"} ";
        return lines.stream()
                .filter(line -> line.startsWith(series))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .findFirst()
                .orElseThrow();
    }

    private Timer timer(String name) {
        return registry.get(name.replace("_seconds", "")).timer();
    }
}
