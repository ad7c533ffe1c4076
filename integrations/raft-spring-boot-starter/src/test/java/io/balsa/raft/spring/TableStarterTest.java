package io.balsa.raft.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.RaftNode;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Timeout(60)
@Tag("long")
class TableStarterTest {

    private static final Protocol<String, Long, String, Long> PROTOCOL =
            new Protocol<>(Codec.utf8(), Codec.int64(), Codec.utf8(), Codec.int64());

    static final class Visits extends TypedStateMachine<String, Long, String, Long> {
        private final StateTable<String, Long> counts = declareTable("counts", Codec.utf8(), Codec.int64());

        Visits() {
            super(PROTOCOL);
        }

        @Override
        protected Long execute(String page) {
            counts.put(page, read(page) + 1);
            return read(page);
        }

        @Override
        protected Long read(String page) {
            return counts.get(page).orElse(0L);
        }
    }

    /** Its query waits for the test, and then counts the rows. */
    static final class SlowCount extends TypedStateMachine<String, Long, String, Long> {
        private final StateTable<String, Long> pages = declareTable("pages", Codec.utf8(), Codec.int64());
        private final CompletableFuture<Void> began = new CompletableFuture<>();
        private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

        SlowCount() {
            super(PROTOCOL);
        }

        @Override
        protected boolean readsConcurrently() {
            return true;
        }

        @Override
        protected Long execute(String page) {
            pages.put(page, 1L);
            return pages.size();
        }

        @Override
        protected Long read(String unused) {
            began.complete(null);
            mayEnd.join();
            return pages.size();
        }
    }

    private static ApplicationContextRunner application(Class<?> machine, Path directory) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RaftNodeAutoConfiguration.class))
                .withBean(machine)
                .withPropertyValues(
                        "balsa.cluster=test",
                        "balsa.node.id=1",
                        "balsa.node.data=" + directory,
                        "balsa.node.members.1=127.0.0.1:7001",
                        "balsa.peers.listen=127.0.0.1:0");
    }

    @Test
    void queryOfABeanThatReadsConcurrentlyDelaysNoCommand(@TempDir Path directory) {
        application(SlowCount.class, directory).run(context -> {
            RaftNode node = context.getBean(RaftNode.class);
            SlowCount machine = context.getBean(SlowCount.class);
            await().until(() -> node.health().ready());
            CompletableFuture<Long> query = PROTOCOL.client(node).read("");
            machine.began.get();

            long rows = PROTOCOL.client(node).propose("home").get();
            machine.mayEnd.complete(null);

            assertThat(rows).isOne();
            assertThat(query.get()).isZero();
        });
    }

    @Test
    void beanThatSpringConstructsRestoresItsTable(@TempDir Path directory) {
        ApplicationContextRunner application = application(Visits.class, directory);
        List<Long> counts = new ArrayList<>();

        for (int start = 0; start < 2; start++) {
            application.run(context -> {
                RaftNode node = context.getBean(RaftNode.class);
                await().until(() -> node.health().ready());
                counts.add(PROTOCOL.client(node).propose("home").join());
                node.snapshots().trigger().join();
            });
        }

        assertThat(counts).containsExactly(1L, 2L);
    }
}
