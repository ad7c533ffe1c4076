package io.balsa.raft.event;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.raft.cluster.NodeId;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

@DisplayName("Slf4jLoggerTest: Events logged through SLF4J")
class Slf4jLoggerTest {

    private static final RaftEvent EVENT =
            new CustomEvent(Origin.now(NodeId.of(1)), "order", EventLevel.WARN, Map.of("note", "a {}\nb"));
    private static final String MESSAGE = "node=1 order note=\"a {}\\nb\"";

    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();
    private Logger logger;

    @BeforeEach
    void capture() {
        var logback = new LoggerContext().getLogger("events");
        appender.start();
        logback.addAppender(appender);
        logger = logback;
    }

    @Test
    void haveTheirFieldsInTheMessageAndAsPairs() {
        new Slf4jLogger(logger).log(EVENT);

        assertThat(appender.list).extracting(ILoggingEvent::getFormattedMessage).containsExactly(MESSAGE);
        assertThat(appender.list.get(0).getKeyValuePairs())
                .extracting(pair -> pair.key)
                .containsExactly("node", "event_type", "note");
    }

    @Test
    void needNoMethodThatVersion2Added() {
        Logger version1 = (Logger) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Logger.class}, (proxy, method, arguments) -> {
                    if (method.isDefault()) {
                        throw new NoSuchMethodError(method.getName());
                    }
                    return method.invoke(logger, arguments);
                });
        EventLogger events = new Slf4jLogger(version1);

        events.log(EVENT);
        events.log(EVENT);

        assertThat(appender.list)
                .extracting(line -> line.getLevel() + " " + line.getFormattedMessage())
                .containsExactly("WARN " + MESSAGE, "WARN " + MESSAGE);
    }
}
