package io.balsa.raft.transport.http.outbound;

import io.balsa.raft.transport.http.support.HttpTransportOptions;
import io.balsa.raft.transport.http.wire.Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.regex.Pattern;

/** Bounds the time that an {@link OutboundLink} needs to reach a process that has just started. Looks up no name. */
public final class ReconnectTime {

    private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");

    private ReconnectTime() {}

    /** Zero for an address that cannot be dialled. */
    public static Duration of(String address, HttpTransportOptions options) {
        String host;
        try {
            host = Address.ofPeer(address, options.security().tls()).host();
        } catch (IllegalArgumentException _) {
            return Duration.ZERO;
        }
        Duration pause = options.reconnect().max();
        if (isLoopback(host)) {
            return pause.plus(options.connectTimeout()); // the kernel ends streams and refuses dials at once
        }
        // Packets to a lost machine vanish, so a stream or a dial fails only when it times out.
        Duration silence = options.silenceTimeout().plus(options.keepAliveInterval());
        Duration failure = silence.compareTo(options.requestTimeout()) > 0 ? silence : options.requestTimeout();
        // The link alternates between two addresses of a peer that has moved, so the next dial may fail too.
        Duration dials = failure.plus(pause).multipliedBy(2).plus(options.requestTimeout());
        return isLiteral(host) ? dials : dials.plus(NameCache.lifetime());
    }

    private static boolean isLiteral(String host) {
        return host.startsWith("[") || IPV4.matcher(host).matches();
    }

    /** Any other name may move, even if it leads to this machine now. */
    private static boolean isLoopback(String host) {
        if (!host.startsWith("[")) {
            return host.equalsIgnoreCase("localhost") || (isLiteral(host) && host.startsWith("127."));
        }
        try {
            return InetAddress.getByName(host).isLoopbackAddress(); // only parses a literal in brackets
        } catch (UnknownHostException _) {
            return false;
        }
    }
}
