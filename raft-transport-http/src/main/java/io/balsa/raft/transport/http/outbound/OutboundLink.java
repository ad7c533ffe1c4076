package io.balsa.raft.transport.http.outbound;

import static io.balsa.raft.transport.http.support.TransportLog.LOG;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.http.LinkStatus;
import io.balsa.raft.transport.http.wire.Address;
import io.balsa.raft.transport.http.wire.StreamKind;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One outbound stream to a peer. It sends a hello, opens the stream, and after any failure backs off and dials again.
 *
 * <p><b>Threads.</b> Only the transport's timer thread changes the link's state. Any thread may call {@link #send},
 * {@link #flush} and {@link #acknowledge}, which never block.
 */
public final class OutboundLink {

    /** Ties the control stream to the main stream. Called on the timer thread. */
    interface Pairing {
        void onMainAccepted(Address target, boolean offersControlStream, int frameBytes);

        void onMainFailed();

        void onControlFailed(String reason);
    }

    private enum Phase {
        /** Frames are queued. The bulk stream dials for the first frame, and the control stream after the main stream's hello. */
        IDLE,
        /** A dial is in progress, and frames are queued. */
        DIALLING,
        OPEN,
        /** Backing off after a failure. Frames are dropped, because they would be stale by the next dial. */
        BACKING_OFF,
        ENDED
    }

    /** One dial and the stream that it opens. */
    private final class Attempt implements FramePublisher.Listener {
        private final FramePublisher publisher =
                new FramePublisher(queue, services.newSendBuffers(), counters, services.executor(), this);
        private @Nullable CompletableFuture<HttpResponse<Void>> request;
        private Optional<Long> nextSession = Optional.empty(); // the session of the stream that replaces this one
        private boolean probing;
        private @Nullable Address verifiedAddress; // another address that leads to the same peer
        private long nextVerifyNanos = System.nanoTime();
        private final Address target;
        private final long startedNanos = System.nanoTime();

        Attempt(Address target) {
            this.target = target;
        }

        void cancel() {
            publisher.close();
            if (request != null) {
                request.cancel(true);
            }
        }

        @Override
        public void onOpen() {
            timer.execute(() -> onOpened(this));
        }

        @Override
        public void onClosed() {
            timer.execute(() -> onEnded(this, DialFailure.CLOSED));
        }
    }

    private final NodeId peer;
    private final StreamKind kind;
    private final LinkServices services;
    private final ScheduledExecutorService timer;
    private final PeerLossDetector lossDetector;
    private final LinkCounters counters;
    private final Pairing pairing;
    private final FrameQueue queue;
    private final Backoff backoff;
    private final AtomicBoolean dialRequested = new AtomicBoolean();

    private volatile Address address;
    private volatile Phase phase;
    private volatile @Nullable FramePublisher openPublisher;
    private volatile long session;
    private volatile long lastActivityNanos;
    private volatile boolean acknowledged;
    private volatile Optional<String> problem = Optional.empty();
    private volatile Optional<String> newAddressProblem = Optional.empty(); // why the next dial would fail

    private @Nullable Attempt attempt;
    private @Nullable Address lastReachedAddress; // the address of the last stream that opened
    private boolean usesOldCertificate; // the stream uses a certificate that has since been replaced
    private @Nullable ScheduledFuture<?> redial;

    OutboundLink(
            NodeId peer,
            Address address,
            StreamKind kind,
            LinkServices services,
            LinkCounters counters,
            Pairing pairing) {
        this.peer = peer;
        this.address = address;
        this.kind = kind;
        this.services = services;
        this.timer = services.timer();
        this.lossDetector = new PeerLossDetector(peer, services);
        this.counters = counters;
        this.pairing = pairing;
        this.queue = services.newQueue(kind);
        this.backoff = services.newBackoff();
        this.phase = kind == StreamKind.MAIN ? Phase.DIALLING : Phase.IDLE;
    }

    /** Dials the main stream. Frames may be queued before this is called. */
    void start() {
        if (kind == StreamKind.MAIN) {
            timer.execute(this::dial);
        }
    }

    void send(Frame frame) {
        Phase current = phase;
        if (current == Phase.BACKING_OFF || current == Phase.ENDED) {
            counters.onDroppedNoLink();
        } else if (!queue.offer(frame)) {
            counters.onDroppedQueueFull();
        } else if (current == Phase.IDLE && kind == StreamKind.BULK && dialRequested.compareAndSet(false, true)) {
            timer.execute(this::dialIfIdle);
        }
    }

    /** Passes the queued frames to another stream, in order. */
    void moveQueuedTo(OutboundLink other) {
        synchronized (queue) {
            for (Frame frame = queue.poll(); frame != null; frame = queue.poll()) {
                other.send(frame);
            }
        }
    }

    void flush() {
        FramePublisher publisher = openPublisher;
        if (publisher != null) {
            publisher.flush();
        }
    }

    LinkStatus.State state() {
        return switch (phase) {
            case IDLE, DIALLING -> LinkStatus.State.CONNECTING;
            case OPEN -> LinkStatus.State.CONNECTED;
            case BACKING_OFF, ENDED -> LinkStatus.State.DISCONNECTED;
        };
    }

    /** Why the stream is not open or, if it is, why the next dial would fail. */
    Optional<String> problem() {
        return phase == Phase.OPEN ? newAddressProblem : problem;
    }

    long queuedBytes(Lane lane) {
        return queue.bytes(lane);
    }

    long queuedBytes() {
        return queue.bytes();
    }

    Address address() {
        return address;
    }

    /** Sets the address for the next dial; an open stream is kept. */
    void moveTo(Address newAddress) {
        if (!newAddress.equals(address)) {
            address = newAddress;
            redialSoon();
        }
    }

    /** Drops a connection to an address that the peer no longer advertises: it may lead to another process. */
    void disconnectFrom(Address withdrawn) {
        timer.execute(() -> {
            Attempt current = attempt;
            if (current != null && current.target.equals(withdrawn)) {
                onFailed(current, "the peer now advertises another address");
            }
        });
    }

    /** Drops a connection to any address but this one, at which the peer has just answered. */
    void disconnectUnlessAt(Address listed) {
        timer.execute(() -> {
            Attempt current = attempt;
            if (current != null && !current.target.equals(listed)) {
                onFailed(current, "the peer answers at its listed address " + listed);
            }
        });
    }

    /** Resets the backoff, because the peer has probably become reachable. */
    void redialSoon() {
        timer.execute(() -> {
            if (phase == Phase.BACKING_OFF && redial != null && redial.cancel(false)) {
                backoff.reset();
                redialLater();
            }
        });
    }

    /**
     * Records the peer's acknowledgement of a session, and returns whether that is the session of this link's open
     * stream.
     */
    boolean acknowledge(long ackedSession) {
        if (ackedSession != session || phase != Phase.OPEN) {
            return false;
        }
        lastActivityNanos = System.nanoTime();
        acknowledged = true;
        return true;
    }

    /** Checks whether the peer's process is dead, after it closed an inbound stream. */
    void onInboundClosed() {
        timer.execute(() -> lossDetector.onInboundClosed(lastKnownAddress()));
    }

    /** Sends a keep-alive and checks the dial and silence timeouts. Called once per keep-alive interval. */
    void tick(ByteBuffer keepAlive) {
        Attempt current = attempt;
        if (current == null) {
            return;
        }
        if (phase != Phase.OPEN) {
            if (System.nanoTime() - current.startedNanos
                    > services.options().dialTimeout().toNanos()) {
                onFailed(current, DialFailure.TIMED_OUT);
            }
            return;
        }
        current.publisher.keepAlive(keepAlive);
        verifyAddress(current);
        long silentNanos = System.nanoTime() - lastActivityNanos;
        long limitNanos = services.silenceTimeout().toNanos();
        if (silentNanos > limitNanos) {
            onFailed(current, lossDetector.onSilenceTimeout());
        } else if (silentNanos > limitNanos / 2) {
            probe(current);
        } else if (acknowledged) {
            onAcknowledged();
        }
    }

    /**
     * Replaces the stream with one that uses this node's new certificate, once the peer has read the old stream to its
     * end. If the peer rejects the certificate, the old stream stays, and {@link #retryRenewal} tries again.
     */
    public void renew() {
        usesOldCertificate = true;
        retryRenewal();
    }

    /** Retries a pending renewal: the peer may have come to trust the new certificate. */
    public void retryRenewal() {
        Attempt old = attempt;
        if (!usesOldCertificate || old == null || phase != Phase.OPEN || old.nextSession.isPresent()) {
            return; // a later dial presents the new certificate anyway
        }
        onTimer(services.dialer().hello(old.target, peer, kind), (response, failure) -> {
            if (attempt != old) {
                return;
            }
            try {
                if (failure != null) {
                    throw new HelloRefusedException(services.dialer().describe(failure));
                }
                old.nextSession = Optional.of(services.dialer().grantedSession(response, peer));
                old.publisher.endAfterCurrentFrame();
            } catch (HelloRefusedException e) {
                warn("keeping the old connection to", "cannot connect with the new certificate: " + e.getMessage());
            }
        });
    }

    /** Restarts the silence timeout after this process was paused, so that the pause is not blamed on the peer. */
    public void restartSilenceTimer() {
        lastActivityNanos = System.nanoTime();
    }

    /** Treats the current connection as failed. */
    void fail(String reason) {
        if (attempt != null) {
            onFailed(attempt, reason);
        }
    }

    /** Drops the connection and the queued frames, and waits for the next {@link #dial(Address)}. */
    void suspend() {
        drop();
        phase = Phase.IDLE;
    }

    /** Ends the link permanently. May also be called by another thread once the timer has stopped. */
    void end() {
        phase = Phase.ENDED;
        drop();
        if (redial != null) {
            redial.cancel(false);
        }
    }

    private void dialIfIdle() {
        dialRequested.set(false);
        if (phase == Phase.IDLE) {
            dial();
        }
    }

    private void dial() {
        dial(services.addressOf(peer).orElse(address));
    }

    void dial(Address target) {
        if (phase == Phase.ENDED) {
            return;
        }
        Attempt started = new Attempt(target);
        address = started.target;
        attempt = started;
        phase = Phase.DIALLING;
        CompletableFuture<HttpResponse<Void>> hello = services.dialer().hello(started.target, peer, kind);
        started.request = hello;
        onTimer(hello, (response, failure) -> {
            if (failure != null) {
                onFailed(started, services.dialer().describe(failure));
            } else {
                onHelloResponse(started, response);
            }
        });
    }

    private void onHelloResponse(Attempt current, HttpResponse<Void> response) {
        if (attempt != current) {
            return;
        }
        try {
            session = services.dialer().grantedSession(response, peer);
        } catch (HelloRefusedException e) {
            onFailed(current, String.valueOf(e.getMessage()));
            return;
        }
        openStream(current);
        if (kind == StreamKind.MAIN) {
            pairing.onMainAccepted(current.target, Dialer.offersControlStream(response), Dialer.frameBytesOf(response));
        }
    }

    private void openStream(Attempt current) {
        CompletableFuture<HttpResponse<Void>> stream =
                services.dialer().stream(current.target, peer, session, current.publisher);
        current.request = stream;
        usesOldCertificate = false;
        onTimer(
                stream,
                (_, failure) -> onEnded(
                        current, failure == null ? "the peer ended the stream" : DialFailure.describe(failure)));
    }

    private void onEnded(Attempt current, String reason) {
        if (attempt != current || current.nextSession.isEmpty()) {
            onFailed(current, reason);
            return;
        }
        session = current.nextSession.get();
        phase = Phase.DIALLING; // keeps the queued frames for the new stream
        openPublisher = null;
        attempt = new Attempt(current.target);
        openStream(attempt);
    }

    /** Runs the action on the timer thread when the request completes. The action must handle failures. */
    @SuppressWarnings("FutureReturnValueIgnored")
    private void onTimer(
            CompletableFuture<HttpResponse<Void>> request, BiConsumer<HttpResponse<Void>, @Nullable Throwable> action) {
        request.whenComplete((response, failure) -> timer.execute(() -> action.accept(response, failure)));
    }

    private void onOpened(Attempt current) {
        if (attempt != current) {
            return;
        }
        lastActivityNanos = System.nanoTime();
        acknowledged = false;
        lastReachedAddress = current.target;
        newAddressProblem = Optional.empty();
        phase = Phase.OPEN;
        openPublisher = current.publisher;
        if (kind == StreamKind.MAIN) {
            counters.onConnected();
            lossDetector.onOpened();
        }
        current.publisher.keepAlive(services.keepAliveFor(peer));
    }

    /**
     * Asks the peer whether it still receives this stream. A peer without a link back to this node cannot send
     * acknowledgements.
     */
    private void probe(Attempt current) {
        if (current.probing) {
            return;
        }
        current.probing = true;
        long probed = session;
        onTimer(services.dialer().probe(current.target, peer, kind, probed), (response, failure) -> {
            current.probing = false;
            if (failure == null && Dialer.isActive(response)) {
                acknowledge(probed);
            }
        });
    }

    /**
     * Checks a changed address by probing it for the current session. The open stream would otherwise hide a mistyped
     * address until the next restart.
     */
    private void verifyAddress(Attempt current) {
        Address next = address;
        if (kind != StreamKind.MAIN || next.equals(current.target) || next.equals(current.verifiedAddress)) {
            newAddressProblem = Optional.empty();
            return;
        }
        if (System.nanoTime() - current.nextVerifyNanos < 0) {
            return;
        }
        current.nextVerifyNanos = System.nanoTime() + services.silenceTimeout().toNanos();
        onTimer(services.dialer().probe(next, peer, kind, session), (response, failure) -> {
            if (failure == null && Dialer.isActive(response)) {
                current.verifiedAddress = next;
            } else if (attempt == current && next.equals(address)) {
                newAddressProblem =
                        Optional.of("it is still connected at its former address " + current.target + ", but "
                                + (failure == null
                                        ? "another server answers at the new one"
                                        : "not reachable at the new one: "
                                                + services.dialer().describe(failure)));
            }
        });
    }

    private void onAcknowledged() {
        backoff.reset();
        if (kind != StreamKind.CONTROL && services.logged().hasChanged(logSubject(), "")) {
            LOG.info(
                    "node={} connected to node {} at {} ({} stream)",
                    services.self().node().value(),
                    peer.value(),
                    address,
                    kind.label());
        }
    }

    private void onFailed(Attempt current, String reason) {
        if (attempt != current || phase == Phase.ENDED) {
            return;
        }
        if (kind == StreamKind.CONTROL) {
            pairing.onControlFailed(reason);
            return;
        }
        if (phase != Phase.OPEN || !acknowledged) {
            services.addresses().failed(peer, current.target.toString());
        }
        drop();
        phase = Phase.BACKING_OFF;
        problem = Optional.of(reason);
        if (kind == StreamKind.MAIN) {
            pairing.onMainFailed();
        }
        warn("cannot send to", reason);
        redialLater();
        lossDetector.onOutboundLost(lastKnownAddress());
    }

    /**
     * The address at which the peer was last reached, or the address to dial if it was never reached. Any other address
     * may be stale, so a refused connection there would not show that the peer's process is dead.
     */
    private Address lastKnownAddress() {
        return Objects.requireNonNullElse(lastReachedAddress, address);
    }

    private void warn(String what, String reason) {
        if (services.logged().hasChanged(logSubject(), reason)) {
            LOG.warn(
                    "node={} {} node {} at {} ({} stream): {}",
                    services.self().node().value(),
                    what,
                    peer.value(),
                    address,
                    kind.label(),
                    reason);
        }
    }

    private void redialLater() {
        redial = timer.schedule(this::onBackoffElapsed, backoff.nextNanos(), TimeUnit.NANOSECONDS);
    }

    private void onBackoffElapsed() {
        if (phase == Phase.BACKING_OFF) {
            if (kind == StreamKind.MAIN) {
                dial();
            } else {
                phase = Phase.IDLE;
            }
        }
    }

    private void drop() {
        Attempt current = attempt;
        attempt = null;
        openPublisher = null;
        if (current != null) {
            current.cancel();
        }
        counters.onDroppedLinkLost(queue.clear());
    }

    private String logSubject() {
        return peer.value() + " " + kind + " " + address;
    }
}
