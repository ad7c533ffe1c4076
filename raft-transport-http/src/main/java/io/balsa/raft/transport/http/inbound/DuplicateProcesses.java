package io.balsa.raft.transport.http.inbound;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.transport.http.support.HttpTransportOptions;
import io.balsa.raft.transport.http.tls.CertificateText;
import io.balsa.raft.transport.http.wire.Address;
import io.balsa.raft.transport.http.wire.Hello;
import io.balsa.raft.transport.http.wire.ListedPeers;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Chooses between processes that present the same node id. The process that answers at the member's listed address wins;
 * if neither does, the one that is already connected stays. An advertised address proves nothing, because a process
 * with a copied directory or configuration advertises the member's.
 *
 * <p>Thread-safe. The lock is not held while a stream is ended or a peer is asked.
 */
public final class DuplicateProcesses {

    /**
     * A loser stays refused for this many silence timeouts after the winner last answered, so that it cannot vote or
     * acknowledge entries while the winner restarts. After that it may be a member that has moved.
     */
    static final int BAR_SILENCE_TIMEOUTS = 60;

    private static final int MAX_PROCESSES = 256;

    /** A process that has answered at a member's listed address. */
    private record Winner(long incarnation, Address address, long answeredNanos) {}

    /** A process that was refused or disconnected in favor of another with its id. */
    private static final class Rival {
        private final Hello hello;
        private final long firstRefusedNanos;
        private long lastRefusedNanos;
        private String source = ""; // the address from which the rival's latest hello came
        private Optional<Winner> lostTo = Optional.empty();
        private boolean proven; // whether the rival is known to run beside the other process, not to replace it

        Rival(Hello hello, long nowNanos) {
            this.hello = hello;
            firstRefusedNanos = nowNanos;
            lastRefusedNanos = nowNanos;
        }

        NodeId peer() {
            return hello.sender().node();
        }
    }

    private final long ownIncarnation;
    private final InboundStreams streams;
    private final ListedPeers listed;
    private final LongSupplier clock;
    private final long silenceNanos;
    private final long reportNanos;
    private final Map<String, Rival> rivals = new LinkedHashMap<>(); // by peer and incarnation

    public DuplicateProcesses(
            long ownIncarnation,
            InboundStreams streams,
            ListedPeers listed,
            HttpTransportOptions options,
            LongSupplier nanoClock) {
        this.ownIncarnation = ownIncarnation;
        this.streams = streams;
        this.listed = listed;
        this.clock = nanoClock;
        this.silenceNanos = options.silenceTimeout().toNanos();
        this.reportNanos = 2 * (silenceNanos + options.reconnect().max().toNanos()); // spans a rival's backoff
    }

    /** The random number by which peers tell this process from another with the same id. */
    long ownIncarnation() {
        return ownIncarnation;
    }

    /** Why this authenticated hello must be refused in favor of another process; empty if it need not be. */
    Optional<String> refusalReason(Hello hello, InetSocketAddress source) {
        NodeId peer = hello.sender().node();
        Optional<Address> address = listed.listedAddressOf(peer);
        Optional<String> reason = judge(hello, source, address, streams.hasDuplicateProcess(hello));
        if (reason.isPresent()) {
            address.ifPresent(at -> listed.identify(peer, at, incarnation -> onIdentified(peer, at, incarnation)));
        }
        return reason;
    }

    private synchronized Optional<String> judge(
            Hello hello, InetSocketAddress source, Optional<Address> address, boolean otherIsConnected) {
        long now = clock.getAsLong();
        Optional<Winner> winner = Optional.ofNullable(rivals.get(keyOf(hello)))
                .flatMap(rival -> rival.lostTo)
                .filter(last -> address.equals(Optional.of(last.address())))
                .filter(last -> now - last.answeredNanos() < BAR_SILENCE_TIMEOUTS * silenceNanos);
        if (winner.isEmpty() && !otherIsConnected) {
            rivals.remove(keyOf(hello));
            return Optional.empty();
        }
        Rival rival = rivalFor(hello, now);
        rival.lastRefusedNanos = now;
        rival.source = describe(source);
        rival.lostTo = winner;
        // The stream of a crashed process looks active for one silence timeout.
        rival.proven = winner.isPresent() || now - rival.firstRefusedNanos > 2 * silenceNanos;
        return Optional.of(
                rival.proven
                        ? Hello.DUPLICATE_ID + " " + rival.peer().value() + ", and " + describeOther(rival)
                        : "another process with the id " + rival.peer().value() + " is already connected");
    }

    private void onIdentified(NodeId peer, Address address, long incarnation) {
        if (listed.listedAddressOf(peer).equals(Optional.of(address))) {
            List<InboundStream> losing = streams.ofOtherProcesses(peer, incarnation);
            recordWinner(peer, new Winner(incarnation, address, clock.getAsLong()), losing);
            for (InboundStream stream : losing) {
                streams.remove(stream);
                stream.end();
            }
            listed.returnTo(peer, address);
        }
    }

    private synchronized void recordWinner(NodeId peer, Winner winner, List<InboundStream> losing) {
        losing.forEach(stream -> rivalFor(stream.hello(), winner.answeredNanos()));
        rivals.remove(keyOf(peer, winner.incarnation()));
        rivals.values().stream()
                .filter(rival -> rival.peer().equals(peer))
                .forEach(rival -> rival.lostTo = Optional.of(winner));
    }

    private Rival rivalFor(Hello hello, long nowNanos) {
        if (rivals.size() == MAX_PROCESSES && !rivals.containsKey(keyOf(hello))) {
            rivals.remove(rivals.keySet().iterator().next());
        }
        return rivals.computeIfAbsent(keyOf(hello), _ -> new Rival(hello, nowNanos));
    }

    /** One sentence for each second process that is still trying to connect. */
    public synchronized List<String> problems() {
        List<String> problems = new ArrayList<>();
        for (Rival rival : rivals.values()) {
            if (rival.proven && clock.getAsLong() - rival.lastRefusedNanos < reportNanos) {
                problems.add(Hello.DUPLICATE_ID + " " + rival.peer().value()
                        + ": this server refuses the one with the store "
                        + Hello.hex(rival.hello.sender().storeId()) + " that"
                        + rival.hello
                                .address()
                                .map(address -> " advertises " + CertificateText.printable(address) + " and")
                                .orElse("")
                        + " connects from " + rival.source + ", because " + describeOther(rival)
                        + "; stop the refused process, whose own health names its pid, or give it an id of its own");
            }
        }
        return problems;
    }

    /** A copy has the member's store id and advertised address, so only its socket tells it apart. */
    private static String describe(InetSocketAddress source) {
        String host = source.getAddress().getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + source.getPort();
    }

    private static String describeOther(Rival rival) {
        return rival.lostTo
                .map(winner -> "the other one answered at the member's address " + winner.address())
                .orElse("the other one connected first");
    }

    private static String keyOf(Hello hello) {
        return keyOf(hello.sender().node(), hello.incarnation());
    }

    private static String keyOf(NodeId peer, long incarnation) {
        return peer.value() + " " + incarnation;
    }
}
