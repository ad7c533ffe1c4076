package io.balsa.raft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.Reference;
import java.net.http.HttpClient;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("HttpSelectorsTest: Before balsa exits")
final class HttpSelectorsTest {

    @Test
    @DisplayName("the thread of an HTTP client ends, and the caller is not interrupted")
    void endsTheSelector() throws Exception {
        FutureTask<Integer> started = new FutureTask<>(() -> {
            HttpClient client = HttpClient.newHttpClient();
            Thread[] threads = new Thread[2];
            int count = Thread.enumerate(threads);

            HttpSelectors.interrupt();

            try {
                threads[threads[0] == Thread.currentThread() ? 1 : 0].join();
            } finally {
                Reference.reachabilityFence(client); // or its collection would end the thread
            }
            return count;
        });

        // Its own group keeps the clients of other tests running.
        new Thread(new ThreadGroup("command"), started).start();

        assertThat(started.get(1, TimeUnit.MINUTES)).isEqualTo(2);
    }
}
