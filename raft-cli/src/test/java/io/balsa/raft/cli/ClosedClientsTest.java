package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.cli.common.ClusterOptions;
import io.balsa.raft.remote.admin.AdminClient;
import io.balsa.raft.remote.admin.ClusterHttpClient;
import java.lang.ref.Reference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@DisplayName("ClosedClientsTest: When a command ends")
final class ClosedClientsTest {

    @Command(name = "program")
    static final class Program extends MainCommand {}

    /** Makes a client without connecting, and notes the threads of its own group. */
    @Command(name = "connect")
    static final class Connect implements Runnable {

        @Mixin
        private final ClusterOptions options = new ClusterOptions();

        final List<Thread> selectors = new ArrayList<>();

        @Nullable
        AdminClient client;

        @Override
        public void run() {
            client = options.client();
            Thread[] threads = new Thread[16];
            int count = Thread.enumerate(threads);
            for (int i = 0; i < count; i++) {
                if (threads[i].getName().endsWith("-SelectorManager")) {
                    selectors.add(threads[i]);
                }
            }
        }
    }

    /** A command of a program's own, which keeps its client, as a shell or a background task does. */
    @Command(name = "keep")
    static final class Keep implements Runnable {

        @Mixin
        private final ClientOptions options = new ClientOptions();

        final List<AdminClient> clients = new ArrayList<>();

        @Override
        public void run() {
            clients.add(options.client());
        }
    }

    @Test
    @DisplayName("a client from ClientOptions still works")
    void keepsTheProgramsClient() throws Exception {
        InetSocketAddress loopback = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);
        HttpServer server = HttpServer.create(loopback, 0, "/", exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        try {
            Keep command = new Keep();
            CommandLine line = MainCommand.complete(new CommandLine(new Program()).addSubcommand(command));
            URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());

            assertThat(line.execute("keep", "--cluster", address.toString(), "--timeout", "1m"))
                    .isZero();

            try (ClusterHttpClient http = command.clients.getFirst().http()) {
                assertThat(http.sendTo(address, "GET", "/").status()).isEqualTo(204);
            }
        } finally {
            server.stop(0);
        }
    }

    @Test
    @DisplayName("so does the thread of an operator command's HTTP client, which would delay the JVM's exit")
    void endsTheSelector() throws Exception {
        Connect command = new Connect();
        CommandLine line = MainCommand.complete(new CommandLine(new Program()).addSubcommand(command));
        FutureTask<Integer> exitCode = new FutureTask<>(() -> line.execute("connect", "--cluster", "127.0.0.1:1"));

        new Thread(new ThreadGroup("command"), exitCode).start(); // apart from the clients of other tests

        assertThat(exitCode.get(1, TimeUnit.MINUTES)).isZero();
        assertThat(command.selectors).hasSize(1);
        try {
            assertThat(command.selectors.getFirst().join(Duration.ofMinutes(1))).isTrue();
        } finally {
            Reference.reachabilityFence(command.client); // or its collection would end the thread
        }
    }
}
