package io.balsa.raft.transport.http.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.transport.http.TestAuthority;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("MultiRecordEngineTest: The client's TLS engine")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MultiRecordEngineTest {

    private static final int BUFFER_BYTES = 65_000;

    private final ByteBuffer received = ByteBuffer.allocate(1 << 20);
    private final ByteBuffer toServer = ByteBuffer.allocate(1 << 20);
    private final ByteBuffer toClient = ByteBuffer.allocate(1 << 20);
    private SSLContext context;
    private SSLEngine client;
    private SSLEngine server;

    @BeforeEach
    void createContext(@TempDir Path directory) throws Exception {
        TestAuthority authority = new TestAuthority("authority", directory);
        context = authority.context(Optional.of(authority.issue(1)));
    }

    @Test
    @DisplayName("encrypts a whole send buffer in one call, as records that a plain engine reads")
    void encryptsFourRecords() throws SSLException {
        connect("127.0.0.1");
        ByteBuffer data = randomBytes(BUFFER_BYTES);
        ByteBuffer packet = newPacket();

        SSLEngineResult result =
                client.wrap(new ByteBuffer[] {data.slice(0, 6), data.slice(6, BUFFER_BYTES - 6)}, packet);

        assertThat(result.getStatus()).isEqualTo(Status.OK);
        assertThat(result.bytesConsumed()).isEqualTo(BUFFER_BYTES);
        assertThat(result.bytesProduced()).isEqualTo(packet.position());
        assertThat(receive(packet)).isEqualTo(4);
        assertThat(received.flip()).isEqualTo(data);
    }

    @Test
    @DisplayName("reports what it has encrypted when the destination is full, and then an overflow")
    void stopsAtAFullDestination() throws SSLException {
        connect("127.0.0.1");
        ByteBuffer data = randomBytes(3 * BUFFER_BYTES);
        ByteBuffer packet = newPacket();

        SSLEngineResult first = client.wrap(data, packet);
        SSLEngineResult second = client.wrap(data, packet);

        assertThat(first.getStatus()).isEqualTo(Status.OK);
        assertThat(first.bytesConsumed()).isEqualTo(data.position());
        assertThat(second.getStatus()).isEqualTo(Status.BUFFER_OVERFLOW);
        assertThat(receive(packet)).isEqualTo(4);
        assertThat(received.flip()).isEqualTo(data.flip());
    }

    @Test
    @DisplayName("loses no data when it updates its keys")
    @Tag("long")
    void survivesKeyUpdates() throws SSLException {
        connect("127.0.0.1");
        ByteBuffer data = randomBytes(5 * BUFFER_BYTES);

        while (data.hasRemaining()) {
            int before = data.position();
            client.beginHandshake(); // a key update in TLS 1.3
            while (data.position() == before) {
                ByteBuffer packet = newPacket();
                client.wrap(data, packet);
                receive(packet);
            }
        }

        assertThat(received.flip()).isEqualTo(data.flip());
    }

    @Test
    @DisplayName("encrypts no data once it is closed")
    void encryptsNothingAfterClosing() throws SSLException {
        connect("127.0.0.1");
        client.closeOutbound();

        SSLEngineResult result = client.wrap(randomBytes(BUFFER_BYTES), newPacket());

        assertThat(result.getStatus()).isEqualTo(Status.CLOSED);
        assertThat(result.bytesConsumed()).isZero();
    }

    @Test
    @DisplayName("refuses a server whose certificate names another host")
    @Tag("long")
    void verifiesTheHostName() {
        assertThatThrownBy(() -> connect("other.invalid"))
                .isInstanceOf(SSLHandshakeException.class)
                .hasMessageContaining("other.invalid");
    }

    /** Runs the handshake in memory, with the client set up as the JDK's HTTP client does it. */
    private void connect(String host) throws SSLException {
        client = new MultiRecordContext(context).createSSLEngine(host, 1);
        client.setUseClientMode(true);
        SSLParameters parameters = TlsLayer.clientParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        client.setSSLParameters(parameters);
        server = context.createSSLEngine();
        server.setUseClientMode(false);
        client.beginHandshake();
        server.beginHandshake();
        while (client.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING
                || server.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
            step(client, toServer, server);
            step(server, toClient, client);
        }
        step(server, toClient, client); // the session ticket
    }

    private void step(SSLEngine from, ByteBuffer wire, SSLEngine to) throws SSLException {
        from.wrap(ByteBuffer.allocate(0), wire);
        deliver(wire, to);
    }

    /** Passes a packet to the server, and returns the number of its records. */
    private int receive(ByteBuffer packet) throws SSLException {
        int records = deliver(toServer.put(packet.flip()), server);
        while (server.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
            step(server, toClient, client);
            records += deliver(toServer, server);
        }
        return records;
    }

    /** Lets an engine read what it can, and returns the number of records. */
    private int deliver(ByteBuffer wire, SSLEngine to) throws SSLException {
        int records = 0;
        for (wire.flip(); to.unwrap(wire, received).bytesConsumed() > 0; records++) {
            for (Runnable task = to.getDelegatedTask(); task != null; task = to.getDelegatedTask()) {
                task.run();
            }
        }
        wire.compact();
        return records;
    }

    private ByteBuffer newPacket() {
        return ByteBuffer.allocate(client.getSession().getPacketBufferSize());
    }

    private static ByteBuffer randomBytes(int count) {
        byte[] bytes = new byte[count];
        new Random(count).nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }
}
