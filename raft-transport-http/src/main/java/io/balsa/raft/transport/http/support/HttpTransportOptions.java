package io.balsa.raft.transport.http.support;

import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.http.HttpTransport;
import io.balsa.raft.transport.http.wire.ProtocolRange;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Everything {@link HttpTransport.Builder} was told, checked.
 *
 * @param listen where to listen, not parsed yet; empty if the transport is part of another server
 * @param security whom to believe
 * @param protocols the versions of the protocol we speak
 * @param limits what may be taken of memory
 * @param connectTimeout how long a connection may take to be made; a short request gets twice that
 * @param reconnect how long to wait before the next dial
 * @param silenceTimeout how long a stream may be without a sign that it is heard
 * @param random where jitter comes from; used by one thread at a time
 */
public record HttpTransportOptions(
        Optional<String> listen,
        Security security,
        ProtocolRange protocols,
        Limits limits,
        Duration connectTimeout,
        Reconnect reconnect,
        Duration silenceTimeout,
        RandomGenerator random) {

    /** In a silence timeout, a stream carries so many keep-alives; silence is noticed late by at most one of these parts. */
    private static final int KEEP_ALIVES_PER_SILENCE = 10;

    /** Who dials notices first: whoever is dialled takes this many times longer to give up a silent stream. */
    private static final int INBOUND_SILENCE_FACTOR = 3;

    /**
     * How servers prove who they are.
     *
     * @param tls empty if they do not
     * @param plainAllowed whether that is good enough for other machines
     * @param checkInterval how often the files of certificates are looked at
     */
    public record Security(boolean tls, boolean plainAllowed, Duration checkInterval) {}

    /**
     * What may be taken of memory.
     *
     * @param queueBytes for each lane, per peer
     * @param frameBytes longest payload of a frame
     */
    public record Limits(Map<Lane, Integer> queueBytes, int frameBytes) {}

    /**
     * Bounds of the wait between two dials.
     *
     * @param min the bound after the first failure; it doubles with each further one
     * @param max the bound stays here
     */
    public record Reconnect(Duration min, Duration max) {}

    /** How often each stream shows a sign of life. */
    public Duration keepAliveInterval() {
        return silenceTimeout.dividedBy(KEEP_ALIVES_PER_SILENCE);
    }

    /** How long a stream that leads to us may be silent before we end it. */
    public Duration inboundSilenceTimeout() {
        return silenceTimeout.multipliedBy(INBOUND_SILENCE_FACTOR);
    }

    /** How long a hello and the opening of its stream may take, should the client fail to report their outcome. */
    public Duration dialTimeout() {
        return requestTimeout().multipliedBy(3);
    }

    /** How long a request that is not a stream may take. */
    public Duration requestTimeout() {
        return connectTimeout.multipliedBy(2);
    }
}
