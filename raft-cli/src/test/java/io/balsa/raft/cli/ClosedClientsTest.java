package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.remote.admin.AdminClient;
import java.lang.ref.Reference;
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
        private final ClientOptions options = new ClientOptions();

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

    @Test
    @DisplayName("so does the thread of its HTTP client, which would delay the JVM's exit")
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
