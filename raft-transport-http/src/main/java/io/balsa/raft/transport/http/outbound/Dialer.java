package io.balsa.raft.transport.http.outbound;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.http.support.HttpTransportOptions;
import io.balsa.raft.transport.http.tls.CertificateText;
import io.balsa.raft.transport.http.tls.TlsLayer;
import io.balsa.raft.transport.http.wire.Address;
import io.balsa.raft.transport.http.wire.Hello;
import io.balsa.raft.transport.http.wire.StreamKind;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLSession;

/**
 * Sends a transport's requests to its peers. Thread-safe; never blocks. Cancelling a returned future aborts its
 * request.
 */
public final class Dialer {

    private final NodeIdentity self;
    private final HttpTransportOptions options;
    private final Optional<TlsLayer> tls;
    private final ExecutorService executor;
    private final long incarnation = new SecureRandom().nextLong();
    private final List<PeerClient> retired = new ArrayList<>();
    private volatile PeerClient client;
    private volatile Optional<Address> advertised = Optional.empty();

    public Dialer(NodeIdentity self, HttpTransportOptions options, Optional<TlsLayer> tls, ExecutorService executor) {
        this.self = self;
        this.options = options;
        this.tls = tls;
        this.executor = executor;
        this.client = newClient();
    }

    private PeerClient newClient() {
        HttpClient.Builder settings = HttpClient.newBuilder()
                // The default upgrade to HTTP/2 would never complete, because a stream's request does not end.
                .version(HttpClient.Version.HTTP_1_1)
                .proxy(HttpClient.Builder.NO_PROXY)
                .followRedirects(HttpClient.Redirect.NEVER)
                .connectTimeout(options.connectTimeout())
                .executor(runningRejectedTasks(executor))
                .sslContext(tls.map(TlsLayer::newClientContext).orElseGet(DisabledSslContext::new))
                .sslParameters(TlsLayer.clientParameters());
        return new PeerClient(settings, executor);
    }

    /**
     * An executor that runs tasks on the calling thread once the pool is shut down, because the client's selector
     * thread ends only after it has closed its connections. The method is static, because a reference back to the
     * client would keep it from being garbage-collected.
     */
    private static Executor runningRejectedTasks(ExecutorService threads) {
        return task -> {
            try {
                threads.execute(task);
            } catch (RejectedExecutionException _) {
                task.run();
            }
        };
    }

    /**
     * Switches to a new client, so that new requests use the current certificates instead of a pooled connection. Open
     * streams continue, and the old client stops after the last of them.
     */
    public synchronized void renew() {
        PeerClient before = client;
        if (!before.isClosed()) {
            client = newClient();
            before.retire();
            retired.add(before);
            retired.removeIf(PeerClient::isClosed);
        }
    }

    /** Cancels all requests and stops all clients. */
    public synchronized void close() {
        client.close();
        retired.forEach(PeerClient::close);
    }

    public Optional<String> failure() {
        return client.failure();
    }

    /** Sends this address with every hello and probe from now on. */
    public void advertise(Address address) {
        advertised = Optional.of(address);
    }

    /** The random number that distinguishes this process from another with the same id. */
    public long incarnation() {
        return incarnation;
    }

    HttpClient client() {
        return client.jdkClient();
    }

    /** Requests a session; pass the response to {@link #grantedSession}. */
    CompletableFuture<HttpResponse<Void>> hello(Address address, NodeId peer, StreamKind kind) {
        return client.send(() -> helloRequest(address, peer, kind).build());
    }

    /** Asks whether the peer still receives a stream; pass the response to {@link #isActive}. */
    CompletableFuture<HttpResponse<Void>> probe(Address address, NodeId peer, StreamKind kind, long session) {
        return client.send(() -> helloRequest(address, peer, kind)
                .header(Hello.SESSION, Hello.hex(session))
                .build());
    }

    /** Opens a stream; the future completes when it has ended. */
    CompletableFuture<HttpResponse<Void>> stream(Address address, NodeId peer, long session, FramePublisher frames) {
        tls.ifPresent(layer -> layer.expect(address, peer));
        // No request timeout is set, because it would end even a busy stream.
        return client.send(
                () -> HttpRequest.newBuilder(uri(address, Hello.STREAM_PATH + "?session=" + Hello.hex(session)))
                        .POST(BodyPublishers.fromPublisher(frames))
                        .build());
    }

    private HttpRequest.Builder helloRequest(Address address, NodeId peer, StreamKind kind) {
        tls.ifPresent(layer -> layer.expect(address, peer));
        HttpRequest.Builder request = HttpRequest.newBuilder(uri(address, Hello.PATH));
        advertised.ifPresent(own -> request.header(Hello.ADDRESS, own.toString()));
        return request.POST(BodyPublishers.noBody())
                .timeout(options.requestTimeout())
                .header(Hello.CLUSTER, self.cluster())
                .header(Hello.FROM, Long.toString(self.node().value()))
                .header(Hello.STORE, Hello.hex(self.storeId()))
                .header(Hello.PROTOCOL, options.protocols().toString())
                .header(Hello.TO, Long.toString(peer.value()))
                .header(Hello.INCARNATION, Hello.hex(incarnation))
                .header(Hello.STREAM, kind.label());
    }

    boolean encrypts() {
        return tls.isPresent();
    }

    private URI uri(Address address, String pathAndQuery) {
        return address.uri(tls.isPresent(), pathAndQuery);
    }

    /** Returns the session that a hello's response grants, or throws with the reason why it grants none. */
    long grantedSession(HttpResponse<Void> response, NodeId peer) throws HelloRefusedException {
        Optional<String> refusal = response.sslSession().flatMap(session -> refusalReason(session, peer));
        if (refusal.isPresent()) {
            throw new HelloRefusedException("the peer is not trusted: " + refusal.get());
        }
        Optional<String> reason = response.headers().firstValue(Hello.REASON);
        if (response.statusCode() != Hello.ACCEPTED) {
            throw new HelloRefusedException(reason.map(CertificateText::printable)
                    .map(text -> "the peer rejected this node: " + text)
                    .orElse("the peer is not a Raft server (HTTP status " + response.statusCode() + ")"));
        }
        try {
            NodeId responder =
                    Hello.parseNode(response.headers().firstValue(Hello.NODE).orElse(""));
            if (!responder.equals(peer)) {
                throw new HelloRefusedException("this address belongs to node " + responder.value());
            }
            return Hello.parseHex(response.headers().firstValue(Hello.SESSION).orElse(""));
        } catch (IllegalArgumentException _) {
            throw new HelloRefusedException("the peer is not a Raft server");
        }
    }

    /** The incarnation of the process that responded, if it is this peer and names its incarnation. */
    Optional<Long> incarnationOf(HttpResponse<Void> response, NodeId peer) {
        if (response.sslSession()
                .flatMap(session -> refusalReason(session, peer))
                .isPresent()) {
            return Optional.empty();
        }
        try {
            return response.headers().firstValue(Hello.INCARNATION).map(Hello::parseHex);
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    private Optional<String> refusalReason(SSLSession session, NodeId peer) {
        return tls.flatMap(layer -> layer.refusalReason(session, self.cluster(), peer));
    }

    /** Whether the protocol version that the peer has chosen has a control stream. */
    static boolean offersControlStream(HttpResponse<Void> response) {
        return !response.headers().firstValue(Hello.PROTOCOL).orElse("1").equals("1");
    }

    /** The size of the largest frame that the peer receives. The default limit applies if the response names none. */
    static int frameBytesOf(HttpResponse<Void> response) {
        try {
            return response.headers()
                    .firstValue(Hello.MAX_FRAME)
                    .map(Integer::parseInt)
                    .orElse(Frame.MAX_BYTES);
        } catch (NumberFormatException _) {
            return Frame.MAX_BYTES;
        }
    }

    /** Whether a probe's response confirms that the peer receives the stream. */
    static boolean isActive(HttpResponse<Void> response) {
        return response.statusCode() == Hello.ACCEPTED;
    }

    /** Explains to operators why a hello got no response. */
    String describe(Throwable failure) {
        String description = DialFailure.describe(failure);
        if (description.equals(DialFailure.CLOSED)) {
            return tls.isPresent()
                    ? DialFailure.CERTIFICATE_REJECTED
                    : "the peer closed the connection without a response; it may require TLS";
        }
        return description.equals(DialFailure.TIMED_OUT) && tls.isPresent()
                ? description + ", or has no TLS"
                : description;
    }
}
