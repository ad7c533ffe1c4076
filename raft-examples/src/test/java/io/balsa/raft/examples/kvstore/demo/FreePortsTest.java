package io.balsa.raft.examples.kvstore.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@DisplayName("FreePortsTest: Free ports")
class FreePortsTest {

    /**
     * With this many binds to port 0, one would almost certainly get one of the fifty ports if they were not reserved.
     */
    private static final int OTHERS = 3_000;

    @Test
    @DisplayName("are distinct, and can be bound")
    void canBeBound() throws IOException {
        List<Integer> ports = FreePorts.take(10);

        assertThat(ports).hasSize(10).doesNotHaveDuplicates();
        for (int port : ports) {
            assertThat(listen(port)).isEqualTo(port);
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "other systems do not keep them: see FreePorts")
    @DisplayName("are not assigned to another socket that binds to port 0")
    void areReserved() throws IOException {
        List<Integer> ports = FreePorts.take(50);

        for (int i = 0; i < OTHERS; i++) {
            assertThat(listen(0)).isNotIn(ports);
        }
    }

    private static int listen(int port) throws IOException {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
