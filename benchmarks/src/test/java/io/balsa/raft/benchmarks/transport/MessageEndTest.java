package io.balsa.raft.benchmarks.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@DisplayName("MessageEndTest: The two ends of a plain socket or HTTP connection")
final class MessageEndTest {

    private static final int MESSAGES = 20_000;
    private static final int LONGEST_BYTES = 3000;
    private static final int MESSAGES_OF_A_FLUSH = 100;

    private enum Ends {
        SOCKETS,
        HTTP;

        MessageEnd.Pair open() throws IOException {
            return this == SOCKETS ? SocketEnd.pair() : HttpEnd.pair();
        }
    }

    @ParameterizedTest(name = "{0}")
    @DisplayName("carry each message once, whole and in order, both ways")
    @EnumSource
    void order(Ends ends) throws IOException, InterruptedException {
        MessageEnd.Pair pair = ends.open();
        try (MessageEnd near = pair.near();
                MessageEnd far = pair.far()) {
            BlockingQueue<ByteBuffer> answers = new LinkedBlockingQueue<>();
            near.start(answers::add);
            far.start(message -> {
                far.send(message);
                far.flush();
            });

            for (int i = 0; i < MESSAGES; i++) {
                near.send(message(i));
                if (i % MESSAGES_OF_A_FLUSH == 0) {
                    near.flush();
                }
            }
            near.flush();

            for (int i = 0; i < MESSAGES; i++) {
                assertThat(answers.poll(10, TimeUnit.SECONDS)).isEqualTo(message(i));
            }
            assertThat(answers).isEmpty();
        }
    }

    private static ByteBuffer message(int number) {
        ByteBuffer message = ByteBuffer.allocate(Integer.BYTES + number % LONGEST_BYTES);
        return message.putInt(0, number);
    }

    @ParameterizedTest(name = "{0}")
    @DisplayName("leave no thread behind")
    @EnumSource
    void threads(Ends ends) throws IOException, InterruptedException {
        MessageEnd.Pair pair = ends.open();
        List<Thread> readers = new ArrayList<>();
        BlockingQueue<Thread> heard = new LinkedBlockingQueue<>();
        try (MessageEnd near = pair.near();
                MessageEnd far = pair.far()) {
            near.start(message -> heard.add(Thread.currentThread()));
            far.start(message -> heard.add(Thread.currentThread()));
            for (MessageEnd end : List.of(near, far)) {
                end.send(message(0));
                end.flush();
                readers.add(heard.poll(10, TimeUnit.SECONDS));
            }
        }

        for (Thread reader : readers) {
            reader.join(TimeUnit.SECONDS.toMillis(10));
            assertThat(reader.isAlive()).isFalse();
        }
    }
}
