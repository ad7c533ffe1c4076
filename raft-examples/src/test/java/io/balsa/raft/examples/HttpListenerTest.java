package io.balsa.raft.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.management.UnixOperatingSystemMXBean;
import com.sun.net.httpserver.HttpServer;
import io.balsa.raft.text.Endpoint;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.BindException;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@DisplayName("HttpListenerTest: An HTTP listener")
@Tag("long")
class HttpListenerTest {

    private static final int ROUNDS = 40;

    @Test
    @EnabledOnOs(OS.LINUX)
    @DisplayName("leaks no file descriptors after a failed bind, or when closed before its start")
    void leaksNoDescriptors() throws IOException {
        UnixOperatingSystemMXBean system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long before = system.getOpenFileDescriptorCount();

        for (int i = 0; i < ROUNDS; i++) {
            try (HttpListener first = HttpListener.bind(HttpServer.create(), Endpoint.parse("127.0.0.1:0"))) {
                Endpoint taken = Endpoint.parse(
                        "127.0.0.1:" + first.server().getAddress().getPort());
                assertThatThrownBy(() -> HttpListener.bind(HttpServer.create(), taken))
                        .isInstanceOf(BindException.class);
            }
        }

        await().untilAsserted(
                        () -> assertThat(system.getOpenFileDescriptorCount()).isLessThan(before + ROUNDS));
    }
}
