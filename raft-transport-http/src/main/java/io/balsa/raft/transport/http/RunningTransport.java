package io.balsa.raft.transport.http;

import static io.balsa.raft.transport.http.support.TransportLog.LOG;

import com.sun.net.httpserver.HttpHandler;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.shared.io.AddressBook;
import io.balsa.raft.transport.Transport.Receiver;
import io.balsa.raft.transport.http.inbound.ApplicationExecutor;
import io.balsa.raft.transport.http.inbound.ConnectionCheck;
import io.balsa.raft.transport.http.inbound.DuplicateProcesses;
import io.balsa.raft.transport.http.inbound.HelloHandler;
import io.balsa.raft.transport.http.inbound.InboundStreams;
import io.balsa.raft.transport.http.inbound.MountedStreamHandler;
import io.balsa.raft.transport.http.inbound.RaftHandler;
import io.balsa.raft.transport.http.inbound.RefusalLog;
import io.balsa.raft.transport.http.inbound.ServerThreads;
import io.balsa.raft.transport.http.inbound.Sessions;
import io.balsa.raft.transport.http.inbound.StandaloneServer;
import io.balsa.raft.transport.http.inbound.StreamHandler;
import io.balsa.raft.transport.http.outbound.Dialer;
import io.balsa.raft.transport.http.outbound.LinkServices;
import io.balsa.raft.transport.http.outbound.LinkTimer;
import io.balsa.raft.transport.http.outbound.OutboundLink;
import io.balsa.raft.transport.http.outbound.PeerLinks;
import io.balsa.raft.transport.http.support.HttpTransportOptions;
import io.balsa.raft.transport.http.support.LogDeduplicator;
import io.balsa.raft.transport.http.support.NamedThreads;
import io.balsa.raft.transport.http.tls.CertificateMonitor;
import io.balsa.raft.transport.http.tls.CipherWarmUp;
import io.balsa.raft.transport.http.tls.TlsLayer;
import io.balsa.raft.transport.http.wire.Address;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** The threads, server, client and links of a transport between its start and its close. */
final class RunningTransport {

    private static final long MAX_CLOSE_NANOS = TimeUnit.MILLISECONDS.toNanos(800);
    private static final long MAX_TIMER_CLOSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** A link that was opened on demand is closed after it was unused for at least this many silence timeouts. */
    private static final int IDLE_LINK_SILENCE_TIMEOUTS = 10;

    private final NodeIdentity self;
    private final HttpTransportOptions options;
    private final Optional<StandaloneServer> server;
    private final Optional<TlsLayer> tls;
    private final HttpHandler handler;
    private final ServerThreads serverThreads;
    private final ExecutorService clientThreads;
    private final LinkTimer timer;
    private final GatedReceiver receiver;
    private final InboundStreams streams;
    private final Dialer dialer;
    private final PeerLinks links;
    private final DuplicateProcesses duplicates;
    private long lastTickNanos;
    private volatile Optional<String> certificateFailure = Optional.empty();

    /**
     * Creates the parts without starting them. {@code server} is already bound. It is empty if the transport runs
     * inside the application's HTTP server.
     */
    RunningTransport(
            NodeIdentity self,
            HttpTransportOptions options,
            Optional<StandaloneServer> server,
            Optional<TlsLayer> tls,
            Receiver receiver) {
        this.self = self;
        this.options = options;
        this.server = server;
        this.tls = tls;
        String prefix = "raft-http-" + self.node().value();
        this.serverThreads = new ServerThreads(prefix + "-server");
        // Unbounded: a hanging DNS lookup occupies a thread, and must not delay the other links.
        this.clientThreads = Executors.newCachedThreadPool(new NamedThreads(prefix + "-client"));
        this.timer = new LinkTimer(prefix + "-timer");
        this.receiver = new GatedReceiver(self.node(), receiver);
        this.streams = new InboundStreams(options.silenceTimeout().toNanos());
        this.dialer = new Dialer(self, options, tls, clientThreads);
        this.links = new PeerLinks(new LinkServices(
                self,
                options,
                dialer,
                clientThreads,
                timer,
                this.receiver,
                new LogDeduplicator(),
                streams::keepAliveFor,
                streams::isOpenFrom,
                new AddressBook()));
        this.duplicates = new DuplicateProcesses(dialer.incarnation(), streams, links, options, System::nanoTime);
        this.handler = newHandler();
    }

    private HttpHandler newHandler() {
        Sessions sessions = new Sessions();
        RefusalLog refusals = new RefusalLog(self.node());
        tls.ifPresent(layer -> layer.startAs(self, refusals::onRefused));
        ConnectionCheck check = new ConnectionCheck(tls, options.security().plainAllowed());
        ApplicationExecutor executor =
                new ApplicationExecutor(self.node(), options.executorThreads(), links::memberCount);
        HelloHandler hello = new HelloHandler(
                self,
                options.protocols(),
                options.limits().frameBytes(),
                check,
                refusals,
                sessions,
                streams,
                duplicates,
                links::onAccepted,
                exchange -> server.isPresent() || executor.allowsControlStreams(exchange));
        StreamHandler stream = new StreamHandler(
                refusals,
                check,
                sessions,
                streams,
                serverThreads,
                options.limits().frameBytes(),
                receiver,
                links);
        return new RaftHandler(
                hello,
                server.isPresent()
                        ? stream
                        : new MountedStreamHandler(self.node(), stream, serverThreads, options.lastThreadTimeout()));
    }

    HttpHandler handler() {
        return handler;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // tick() catches its own exceptions
    void start() {
        StandaloneServer.warnOfRequestLimits();
        server.ifPresent(standalone -> standalone.start(HttpTransport.PATH, handler, serverThreads));
        if (server.isEmpty() && tls.isEmpty() && options.security().plainAllowed()) {
            StandaloneServer.warnOfPlainHttp("the host HTTP server");
        }
        lastTickNanos = System.nanoTime();
        long interval = options.keepAliveInterval().toNanos();
        timer.scheduleWithFixedDelay(this::tick, interval, interval, TimeUnit.NANOSECONDS);
        long unusedNanos = options.silenceTimeout().toNanos() * IDLE_LINK_SILENCE_TIMEOUTS;
        timer.scheduleWithFixedDelay(links::endUnused, unusedNanos, unusedNanos, TimeUnit.NANOSECONDS);
        tls.ifPresent(this::monitorCertificates);
        tls.ifPresent(_ -> CipherWarmUp.startOnce(clientThreads));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task only submits to another executor
    private void monitorCertificates(TlsLayer layer) {
        CertificateMonitor monitor = new CertificateMonitor(self.node(), layer);
        AtomicBoolean checking = new AtomicBoolean();
        // The timer must not block on file I/O. Only one check runs at a time, in case the disk hangs.
        Runnable check = () -> {
            if (checking.compareAndSet(false, true)) {
                clientThreads.execute(() -> {
                    try {
                        checkCertificates(monitor);
                        certificateFailure = monitor.failure();
                    } catch (RuntimeException e) { // usually from the application's CertificateRule
                        LOG.error(
                                "node={} cannot check the certificates; will retry",
                                self.node().value(),
                                e);
                        certificateFailure = Optional.of("the certificates cannot be checked: " + e);
                    } finally {
                        checking.set(false);
                    }
                });
            }
        };
        timer.scheduleWithFixedDelay(
                check, 0, options.security().checkInterval().toNanos(), TimeUnit.NANOSECONDS);
    }

    private void checkCertificates(CertificateMonitor monitor) {
        boolean renewed = monitor.check();
        if (renewed) {
            dialer.renew();
        }
        streams.endUnauthorized(); // a peer's certificate may have expired, or its CA been removed
        timer.execute(() -> links.forEachStream(renewed ? OutboundLink::renew : OutboundLink::retryRenewal));
    }

    void members(Collection<Member> peers) {
        links.members(peers);
        serverThreads.expectPeers(peers.size());
    }

    void advertise(String address) {
        try {
            dialer.advertise(Address.ofPeer(address, options.security().tls()));
        } catch (IllegalArgumentException e) {
            LOG.warn("node={} cannot advertise its address: {}", self.node().value(), e.getMessage());
        }
    }

    Optional<String> failure() {
        return timer.failure().or(dialer::failure).or(() -> server.flatMap(StandaloneServer::failure));
    }

    Optional<String> certificateFailure() {
        return certificateFailure;
    }

    List<String> duplicateIds() {
        return Stream.concat(links.refusalAsDuplicate().stream(), duplicates.problems().stream())
                .toList();
    }

    PeerLinks links() {
        return links;
    }

    /** Stops all threads. Returns within a bounded time, even if the receiver blocks. */
    void close() {
        long deadline = System.nanoTime() + MAX_CLOSE_NANOS;
        receiver.close();
        // Stop the timer first. After that no link reconnects, and this thread may change the links' state.
        timer.shutdownNow();
        await(timer, System.nanoTime() + MAX_TIMER_CLOSE_NANOS);
        links.close();
        // Interrupting the readers closes their connections; the server would otherwise wait for them.
        streams.close();
        serverThreads.shutdownNow();
        server.ifPresent(StandaloneServer::stop);
        dialer.close();
        clientThreads.shutdown();
        await(serverThreads, deadline);
        await(clientThreads, deadline);
    }

    private static void await(ExecutorService threads, long deadline) {
        try {
            if (!threads.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                LOG.warn("An HTTP transport thread did not stop in time; check for a blocked receiver");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void tick() {
        try {
            long now = System.nanoTime();
            long silence = options.silenceTimeout().toNanos();
            boolean processWasPaused = now - lastTickNanos
                    > silence / 2 + options.keepAliveInterval().toNanos();
            if (processWasPaused) {
                links.forEachStream(OutboundLink::restartSilenceTimer);
                streams.restartSilenceTimer();
            }
            links.tick();
            streams.wakeHeldStreams();
            streams.endSilentSince(now - options.inboundSilenceTimeout().toNanos());
            serverThreads.endRequestsNotAdmittedSince(
                    now - options.requestTimeout().toNanos());
        } catch (RuntimeException e) {
            // Rethrowing would cancel the periodic task.
            LOG.error(
                    "node={} unexpected error in the HTTP transport timer",
                    self.node().value(),
                    e);
        } finally {
            lastTickNanos = System.nanoTime();
        }
    }
}
