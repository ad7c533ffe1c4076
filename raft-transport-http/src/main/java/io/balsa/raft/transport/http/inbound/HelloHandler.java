package io.balsa.raft.transport.http.inbound;

import static io.balsa.raft.transport.http.support.TransportLog.LOG;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.transport.http.wire.Hello;
import io.balsa.raft.transport.http.wire.ProtocolRange;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Accepts or refuses hellos (handshakes) and probes, which are hellos that ask about an existing stream. Thread-safe.
 */
public final class HelloHandler {

    /** An HTTP status, and a one-sentence reason for the response header. */
    private record Refusal(int status, String reason) {}

    /** The response to a probe for a stream that has already ended on this side. */
    private static final String NO_ACTIVE_STREAM = "this session has no active stream";

    /** The JDK thread that serves all requests if the server has no executor. A single stream would block it. */
    private static final String DISPATCHER_THREAD = "HTTP-Dispatcher";

    private final NodeIdentity self;
    private final ProtocolRange protocols;
    private final int maxFrameBytes;
    private final ConnectionCheck check;
    private final Sessions sessions;
    private final InboundStreams streams;
    private final DuplicateProcesses duplicates;
    private final Consumer<Hello> onAccepted;
    private final Predicate<HttpExchange> allowsControlStream;
    private final KnownStores stores = new KnownStores();
    private final RefusalLog refusals;

    public HelloHandler(
            NodeIdentity self,
            ProtocolRange protocols,
            int maxFrameBytes,
            ConnectionCheck check,
            RefusalLog refusals,
            Sessions sessions,
            InboundStreams streams,
            DuplicateProcesses duplicates,
            Consumer<Hello> onAccepted,
            Predicate<HttpExchange> allowsControlStream) {
        this.self = self;
        this.protocols = protocols;
        this.maxFrameBytes = maxFrameBytes;
        this.check = check;
        this.refusals = refusals;
        this.sessions = sessions;
        this.streams = streams;
        this.duplicates = duplicates;
        this.onAccepted = onAccepted;
        this.allowsControlStream = allowsControlStream;
    }

    void handle(HttpExchange exchange) throws IOException {
        Headers headers = exchange.getRequestHeaders();
        Hello hello;
        try {
            hello = Hello.read(name -> Optional.ofNullable(headers.getFirst(name)));
        } catch (IllegalArgumentException e) {
            String host = exchange.getRemoteAddress().getAddress().getHostAddress();
            refuse(
                    exchange,
                    new Refusal(Hello.MALFORMED, String.valueOf(e.getMessage())),
                    "an unknown client at " + host);
            return;
        }
        Optional<Refusal> refusal = validate(exchange, hello);
        if (refusal.isPresent()) {
            refuse(exchange, refusal.get(), "a peer claiming to be " + hello.sender());
        } else {
            accept(exchange, hello);
        }
    }

    private Optional<Refusal> validate(HttpExchange exchange, Hello hello) {
        NodeIdentity sender = hello.sender();
        String reason = null;
        if (!exchange.getRequestMethod().equals("POST")) {
            return Optional.of(new Refusal(Hello.MALFORMED, "the handshake must use POST"));
        }
        Optional<String> unauthorized = check.refusalReason(exchange, sender);
        if (unauthorized.isPresent()) {
            return unauthorized.map(text -> new Refusal(Hello.FORBIDDEN, text));
        }
        if (Thread.currentThread().getName().equals(DISPATCHER_THREAD)) {
            return Optional.of(new Refusal(Hello.UNAVAILABLE, "the host HTTP server has no executor; set one"));
        }
        if (!sender.cluster().equals(self.cluster())) {
            reason = "this server belongs to cluster '" + self.cluster() + "', not '" + sender.cluster() + "'";
        } else if (!hello.receiver().equals(self.node())) {
            reason = "this server is node " + self.node().value() + ", not node "
                    + hello.receiver().value();
        } else if (sender.node().equals(self.node())) {
            reason = "this server itself is node " + self.node().value() + "; node ids must be unique";
        } else {
            // The sender has reached the node that it wanted, so even a refusal says which process that is.
            exchange.getResponseHeaders().set(Hello.INCARNATION, Hello.hex(duplicates.ownIncarnation()));
            reason =
                    duplicates.refusalReason(hello, exchange.getRemoteAddress()).orElse(null);
        }
        if (reason != null) {
            return Optional.of(new Refusal(Hello.WRONG_PEER, reason));
        }
        if (protocols.highestCommon(hello.protocols()).isEmpty()) {
            return Optional.of(new Refusal(
                    Hello.WRONG_PROTOCOL,
                    "this server supports protocol versions " + protocols + ", not " + hello.protocols()));
        }
        return hello.session()
                .filter(session -> !streams.isActive(session))
                .map(_ -> new Refusal(Hello.WRONG_PEER, NO_ACTIVE_STREAM));
    }

    private void refuse(HttpExchange exchange, Refusal refusal, String client) throws IOException {
        if (refusal.reason().equals(NO_ACTIVE_STREAM)) {
            LOG.debug("node={} {} must reconnect: {}", self.node().value(), client, refusal.reason());
        } else {
            refusals.onRefused(client, refusal.reason());
        }
        exchange.getResponseHeaders().set(Hello.REASON, refusal.reason());
        RaftHandler.respond(exchange, refusal.status());
    }

    private void accept(HttpExchange exchange, Hello hello) throws IOException {
        if (stores.recordAndDetectChange(hello.sender())) {
            LOG.warn(
                    "node={} node {} reconnected with a different store and has lost its log and votes; it does not count toward a quorum until it catches up",
                    self.node().value(),
                    hello.sender().node().value());
        }
        refusals.forget("a peer claiming to be " + hello.sender());
        Headers headers = exchange.getResponseHeaders();
        headers.set(Hello.NODE, Long.toString(self.node().value()));
        headers.set(Hello.STORE, Hello.hex(self.storeId()));
        headers.set(Hello.MAX_FRAME, Integer.toString(maxFrameBytes));
        protocols
                .highestCommon(hello.protocols())
                .ifPresent(chosen -> headers.set(
                        Hello.PROTOCOL,
                        Integer.toString(allowsControlStream.test(exchange) ? chosen : protocols.lowest())));
        if (hello.session().isEmpty()) {
            headers.set(Hello.SESSION, Hello.hex(sessions.open(hello)));
        }
        onAccepted.accept(hello); // before responding, so that this node can reply to the peer's first frame
        RaftHandler.respond(exchange, Hello.ACCEPTED);
    }
}
