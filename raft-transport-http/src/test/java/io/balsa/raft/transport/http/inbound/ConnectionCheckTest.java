package io.balsa.raft.transport.http.inbound;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpContext;
import com.sun.net.httpserver.HttpPrincipal;
import com.sun.net.httpserver.HttpsExchange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Optional;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Simulates a transport that is mounted in an HTTPS server that requests no client certificates. */
@DisplayName("ConnectionCheckTest: A transport without TLS of its own")
class ConnectionCheckTest {

    private static final NodeIdentity SENDER = new NodeIdentity("test", NodeId.of(2), 2);

    /** A stub request that arrived at the given local address. */
    private static final class StubExchange extends HttpsExchange {

        private final InetSocketAddress address;

        StubExchange(String address) throws UnknownHostException {
            this.address = new InetSocketAddress(InetAddress.getByName(address), 7001);
        }

        @Override
        public InetSocketAddress getLocalAddress() {
            return address;
        }

        private static UnsupportedOperationException unused() {
            return new UnsupportedOperationException("the check does not call this");
        }

        @Override
        public SSLSession getSSLSession() {
            throw unused();
        }

        @Override
        public Headers getRequestHeaders() {
            return new Headers();
        }

        @Override
        public Headers getResponseHeaders() {
            throw unused();
        }

        @Override
        public URI getRequestURI() {
            throw unused();
        }

        @Override
        public String getRequestMethod() {
            throw unused();
        }

        @Override
        public HttpContext getHttpContext() {
            throw unused();
        }

        @Override
        public void close() {
            throw unused();
        }

        @Override
        public InputStream getRequestBody() {
            throw unused();
        }

        @Override
        public OutputStream getResponseBody() {
            throw unused();
        }

        @Override
        public void sendResponseHeaders(int status, long length) {
            throw unused();
        }

        @Override
        public InetSocketAddress getRemoteAddress() {
            throw unused();
        }

        @Override
        public int getResponseCode() {
            throw unused();
        }

        @Override
        public String getProtocol() {
            throw unused();
        }

        @Override
        public Object getAttribute(String name) {
            throw unused();
        }

        @Override
        public void setAttribute(String name, Object value) {
            throw unused();
        }

        @Override
        public void setStreams(InputStream in, OutputStream out) {
            throw unused();
        }

        @Override
        public HttpPrincipal getPrincipal() {
            throw unused();
        }
    }

    @Test
    @DisplayName("rejects other machines, even if the enclosing server has TLS")
    void rejectsRemoteConnections() throws UnknownHostException {
        ConnectionCheck check = new ConnectionCheck(Optional.empty(), /* plainAllowed= */ false);

        assertThat(check.refusalReason(new StubExchange("192.0.2.1"), SENDER))
                .hasValueSatisfying(text -> assertThat(text).contains("rejects remote connections without TLS"));
        assertThat(check.refusalReason(new StubExchange("127.0.0.1"), SENDER)).isEmpty();
    }

    @Test
    @DisplayName("accepts other machines if plain HTTP is allowed")
    void acceptsRemoteConnectionsIfAllowed() throws UnknownHostException {
        ConnectionCheck check = new ConnectionCheck(Optional.empty(), /* plainAllowed= */ true);

        assertThat(check.refusalReason(new StubExchange("192.0.2.1"), SENDER)).isEmpty();
    }
}
