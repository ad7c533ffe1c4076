package io.balsa.raft.examples.pages;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftNode;
import io.balsa.raft.examples.Page;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.transport.http.HttpTransport;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.ContextKey;
import io.opentelemetry.context.Scope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.MDC;

@DisplayName("TracingSnippetsTest: The section on tracing in docs/operating/observability.md")
@Timeout(60)
@Tag("long")
class TracingSnippetsTest {

    private static final String PAGE = "operating/observability.md";

    /** OpenTelemetry keeps the current span under a key like this one. */
    private static final ContextKey<String> SPAN = ContextKey.named("span");

    private final List<String> seen = new CopyOnWriteArrayList<>();

    @AutoClose
    private final Nodes nodes = new Nodes("shop");

    @AutoClose("shutdownNow")
    private final ExecutorService pool = Executors.newSingleThreadExecutor();

    @Test
    @DisplayName("shows only code that this test runs")
    void showsCompiledCode() {
        String here = Page.words(Page.source("test", "pages/TracingSnippetsTest.java"));

        assertThat(Page.read(PAGE).code())
                .filteredOn(block -> block.contains("inCallersContext"))
                .hasSize(2)
                .allMatch(here::contains);
    }

    @Test
    @DisplayName("drops the requests below the transport's path")
    void namesThePath() throws IOException {
        assertThat(Files.readString(Path.of("..", "docs", PAGE))).contains("\"*" + HttpTransport.PATH + "*\"");
    }

    @Test
    @DisplayName("gives a callback its caller's context, and leaves none on the pool's thread")
    @SuppressWarnings("try") // the resources only mark the scope
    void carriesTheContext() {
        nodes.start(nodes.builder(1, 1));
        RaftNode node = nodes.leader();
        byte[] command = {1};

        try (Scope span = Context.current().with(SPAN, "checkout").makeCurrent();
                MDC.MDCCloseable request = MDC.putCloseable("request", "7")) {
            CompletableFuture<Void> done = node.propose(command).thenAcceptAsync(this::reply, inCallersContext(pool));
            done.join();
        }
        node.propose(command).thenAcceptAsync(this::reply, pool).join();

        assertThat(seen).containsExactly("7 checkout", "null null");
    }

    private void reply(@SuppressWarnings("unused") Applied applied) {
        seen.add(MDC.get("request") + " " + Context.current().get(SPAN));
    }

    /** Returns an executor whose tasks have the MDC and the OpenTelemetry context of the thread that calls this method. */
    static Executor inCallersContext(Executor executor) {
        Map<String, String> callers = copyOfMdc();
        Executor traced = Context.current().wrap(executor);
        return task -> traced.execute(() -> {
            Map<String, String> own = copyOfMdc();
            MDC.setContextMap(callers);
            try {
                task.run();
            } finally {
                MDC.setContextMap(own);
            }
        });
    }

    static Map<String, String> copyOfMdc() {
        return Objects.requireNonNullElse(MDC.getCopyOfContextMap(), Map.of());
    }
}
