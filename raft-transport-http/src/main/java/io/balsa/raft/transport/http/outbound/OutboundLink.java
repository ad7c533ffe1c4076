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
 * One of our streams to a peer, which is dialled again for ever: hello, then stream, then a wait.
 *
 * <p><b>Threads.</b> Everything that changes the link happens on the transport's timer thread, one thing after the other.
 * {@link #send}, {@link #flush} and {@link #acknowledge} may be called by any thread and never wait.
 */
public final class OutboundLink {

    private enum Phase {
        /** Nothing to do yet; the first frame makes us dial. */
        IDLE,
        /** Frames are queued, for the connection is about to be there. */
        DIALLING,
        OPEN,
        /** The last dial failed; frames would be stale by the time of the next one, so they are dropped. */
        WAITING,
        ENDED
    }

    /** One dial, and the stream that came of it. */
    private final class Attempt implements FramePublisher.Listener {
        private final FramePublisher publisher =
                new FramePublisher(queue, services.newSendBuffers(), counters, services.executor(), this);
        private @Nullable CompletableFuture<HttpResponse<Void>> request;
        private Optional<Long> successor = Optional.empty(); // the session that follows when this one has been read
        private boolean probing;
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
            timer.execute(() -> opened(this));
        }

        @Override
        public void onClosed() {
            timer.execute(() -> ended(this, DialFailure.CLOSED));
        }
    }

    private final NodeId peer;
    private final StreamKind kind;
    private final LinkServices services;
    private final ScheduledExecutorService timer;
    private final PeerLossDetector losses;
    private final LinkCounters counters;
    private final FrameQueue queue;
    private final Backoff backoff;
    private final AtomicBoolean dialRequested = new AtomicBoolean();

    private volatile Address address;
    private volatile Phase phase;
    private volatile @Nullable FramePublisher open;
    private volatile long session;
    private volatile long lastActivityNanos;
    private volatile boolean confirmed;
    private volatile Optional<String> problem = Optional.empty();

    private @Nullable Attempt attempt;
    private @Nullable Address reached; // by the last stream that was open
    private boolean outdated; // the stream was made with a certificate that we have replaced
    private @Nullable ScheduledFuture<?> redial;

    OutboundLink(NodeId peer, Address address, StreamKind kind, LinkServices services, LinkCounters counters) {
        this.peer = peer;
        this.address = address;
        this.kind = kind;
        this.services = services;
        this.timer = services.timer();
        this.losses = new PeerLossDetector(peer, services);
        this.counters = counters;
        this.queue = services.newQueue(kind);
        this.backoff = services.newBackoff();
        this.phase = kind == StreamKind.MAIN ? Phase.DIALLING : Phase.IDLE;
    }

    /** Begins; frames may be sent before. */
    void start() {
        if (kind == StreamKind.MAIN) {
            timer.execute(this::dial);
        }
    }

    void send(Frame frame) {
        Phase now = phase;
        if (now == Phase.WAITING || now == Phase.ENDED) {
            counters.droppedNoLink();
        } else if (!queue.offer(frame)) {
            counters.droppedQueueFull();
        } else if (now == Phase.IDLE && dialRequested.compareAndSet(false, true)) {
            timer.execute(this::dialIfIdle);
        }
    }

    void flush() {
        FramePublisher publisher = open;
        if (publisher != null) {
            publisher.flush();
        }
    }

    LinkStatus.State state() {
        return switch (phase) {
            case IDLE, DIALLING -> LinkStatus.State.CONNECTING;
            case OPEN -> LinkStatus.State.CONNECTED;
            case WAITING, ENDED -> LinkStatus.State.DISCONNECTED;
        };
    }

    /** Why it is not open. */
    Optional<String> problem() {
        return phase == Phase.OPEN ? Optional.empty() : problem;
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

    /** From now on the peer is there. */
    void moveTo(Address newAddress) {
        if (!newAddress.equals(address)) {
            address = newAddress;
            redialSoon();
        }
    }

    /** The peer no longer advertises this address: a stream to it may lead to another process. */
    void abandon(Address withdrawn) {
        timer.execute(() -> {
            Attempt current = attempt;
            if (current != null && current.target.equals(withdrawn)) {
                failed(current, "the peer now advertises another address");
            }
        });
    }

    /** The peer has a reason to be reachable now: dials soon, however long we meant to wait. */
    void redialSoon() {
        timer.execute(() -> {
            if (phase == Phase.WAITING && redial != null && redial.cancel(false)) {
                backoff.reset();
                redialLater();
            }
        });
    }

    /** The peer says that it has heard this session: whether it is ours. */
    boolean acknowledge(long ackedSession) {
        if (ackedSession != session || phase != Phase.OPEN) {
            return false;
        }
        lastActivityNanos = System.nanoTime();
        confirmed = true;
        return true;
    }

    /** The peer has ended a stream to us: perhaps it is no more. */
    void inboundClosed() {
        timer.execute(() -> losses.inboundClosed(lastKnownAddress()));
    }

    /** On the timer thread, a few times in each silence timeout: shows that we live, and judges whether we are heard. */
    void tick(ByteBuffer keepAlive) {
        Attempt current = attempt;
        if (current == null) {
            return;
        }
        if (phase != Phase.OPEN) {
            if (System.nanoTime() - current.startedNanos
                    > services.options().dialTimeout().toNanos()) {
                failed(current, DialFailure.TIMED_OUT);
            }
            return;
        }
        current.publisher.keepAlive(keepAlive);
        long silentNanos = System.nanoTime() - lastActivityNanos;
        long limitNanos = services.silenceTimeout().toNanos();
        if (silentNanos > limitNanos) {
            failed(current, losses.timedOut());
        } else if (silentNanos > limitNanos / 2) {
            probe(current);
        } else if (confirmed) {
            onConfirmed();
        }
    }

    /**
     * On the timer thread, when our certificate is another: a stream that is made with it takes the place of the old one, once
     * the peer has read that to its end. If the peer does not accept it, the old stream stays until {@link #retryRenewal}.
     */
    public void renew() {
        outdated = true;
        retryRenewal();
    }

    /** On the timer thread, now and then: the peer may accept now what it did not before. */
    public void retryRenewal() {
        Attempt old = attempt;
        if (!outdated || old == null || phase != Phase.OPEN || old.successor.isPresent()) {
            return; // the next dial will show the new certificate
        }
        onTimer(services.dialer().hello(old.target, peer, kind), (response, failure) -> {
            if (attempt != old) {
                return;
            }
            try {
                if (failure != null) {
                    throw new HelloRefusedException(services.dialer().describe(failure));
                }
                old.successor = Optional.of(services.dialer().grantedSession(response, peer));
                old.publisher.finish();
            } catch (HelloRefusedException e) {
                warn("keeping the old connection to", "cannot connect with the new certificate: " + e.getMessage());
            }
        });
    }

    /** On the timer thread, after this process has slept: nobody is to be blamed for our own silence. */
    public void resetSilence() {
        lastActivityNanos = System.nanoTime();
    }

    /** On the timer thread, or after its end: sends no more. */
    void end() {
        phase = Phase.ENDED;
        Attempt current = attempt;
        if (current != null) {
            drop(current);
        }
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
        if (phase == Phase.ENDED) {
            return;
        }
        Attempt started = new Attempt(services.addressOf(peer).orElse(address));
        address = started.target;
        attempt = started;
        phase = Phase.DIALLING;
        CompletableFuture<HttpResponse<Void>> hello = services.dialer().hello(started.target, peer, kind);
        started.request = hello;
        onTimer(hello, (response, failure) -> {
            if (failure != null) {
                failed(started, services.dialer().describe(failure));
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
            failed(current, String.valueOf(e.getMessage()));
            return;
        }
        openStream(current);
    }

    private void openStream(Attempt current) {
        CompletableFuture<HttpResponse<Void>> stream =
                services.dialer().stream(current.target, peer, session, current.publisher);
        current.request = stream;
        outdated = false;
        onTimer(
                stream,
                (response, failure) ->
                        ended(current, failure == null ? "the peer ended the stream" : DialFailure.describe(failure)));
    }

    private void ended(Attempt current, String reason) {
        if (attempt != current || current.successor.isEmpty()) {
            failed(current, reason);
            return;
        }
        session = current.successor.get();
        phase = Phase.DIALLING; // what waits is for the stream that follows
        open = null;
        attempt = new Attempt(current.target);
        openStream(attempt);
    }

    /** Does something about the outcome of a request; what, must deal with failures itself. */
    @SuppressWarnings("FutureReturnValueIgnored")
    private void onTimer(
            CompletableFuture<HttpResponse<Void>> request, BiConsumer<HttpResponse<Void>, @Nullable Throwable> action) {
        request.whenComplete((response, failure) -> timer.execute(() -> action.accept(response, failure)));
    }

    private void opened(Attempt current) {
        if (attempt != current) {
            return;
        }
        lastActivityNanos = System.nanoTime();
        confirmed = false;
        reached = current.target;
        phase = Phase.OPEN;
        open = current.publisher;
        if (kind == StreamKind.MAIN) {
            counters.connected();
            losses.opened();
        }
        current.publisher.keepAlive(services.keepAliveFor(peer));
    }

    /** The cheap proof has failed to come: the peer may not know us yet, or its own link to us may be down. So we ask. */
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

    private void onConfirmed() {
        backoff.reset();
        if (services.logged().hasChanged(subject(), "")) {
            LOG.info("{}: connected to {} at {} ({} stream)", services.self().node(), peer, address, kind.label());
        }
    }

    private void failed(Attempt current, String reason) {
        if (attempt != current || phase == Phase.ENDED) {
            return;
        }
        if (phase != Phase.OPEN || !confirmed) {
            services.addresses().failed(peer, current.target.toString());
        }
        drop(current);
        phase = Phase.WAITING;
        problem = Optional.of(reason);
        warn("cannot send to", reason);
        redialLater();
        losses.lost(lastKnownAddress());
    }

    /** A refusal at the peer's other address, which may be stale, is no evidence that its process is gone. */
    private Address lastKnownAddress() {
        return Objects.requireNonNullElse(reached, address);
    }

    private void warn(String what, String reason) {
        if (services.logged().hasChanged(subject(), reason)) {
            LOG.warn("{}: {} {} at {} ({} stream): {}", services.self().node(), what, peer, address, kind.label(), reason);
        }
    }

    private void redialLater() {
        redial = timer.schedule(this::onBackoffElapsed, backoff.nextNanos(), TimeUnit.NANOSECONDS);
    }

    private void onBackoffElapsed() {
        if (phase == Phase.WAITING) {
            if (kind == StreamKind.MAIN) {
                dial();
            } else {
                phase = Phase.IDLE;
            }
        }
    }

    private void drop(Attempt current) {
        attempt = null;
        open = null;
        current.cancel();
        counters.droppedLinkLost(queue.clear());
    }

    private String subject() {
        return peer + " " + kind + " " + address;
    }
}
