package io.balsa.raft.examples.kvstore.server;

import io.balsa.raft.remote.admin.ServerUrls;
import io.balsa.raft.text.Endpoint;
import io.balsa.raft.text.Lists;
import io.balsa.raft.text.Numbers;
import java.net.URI;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The initial members and their Raft addresses.
 *
 * @param addresses by node id, never empty
 * @param overrides by node id: addresses to use instead of the stored ones
 */
public record Peers(SortedMap<Long, URI> addresses, SortedMap<Long, URI> overrides) {

    public Peers {
        addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
        overrides = Collections.unmodifiableSortedMap(new TreeMap<>(overrides));
    }

    Peers(SortedMap<Long, URI> addresses) {
        this(addresses, new TreeMap<>());
    }

    /** Adds overrides, written as for {@link #parse}. */
    public Peers withOverrides(String text) {
        return new Peers(addresses, parse(text).requireDialable().addresses);
    }

    /**
     * Parses {@code 1=http://HOST:PORT,2=http://HOST:PORT}.
     *
     * @throws IllegalArgumentException if the text is malformed, or repeats an id or an address
     */
    public static Peers parse(String text) {
        SortedMap<Long, URI> addresses = new TreeMap<>();
        for (String peer : Lists.parse(text)) {
            int equals = peer.indexOf('=');
            long id = equals < 0 ? 0 : Numbers.parseLong(peer.substring(0, equals));
            if (id < 1) {
                throw new IllegalArgumentException("'" + peer + "' is not ID=http://HOST:PORT with a positive ID");
            }
            URI address = parseAddress(peer.substring(equals + 1));
            if (addresses.containsValue(address)) {
                throw new IllegalArgumentException("two peers have the address " + address);
            }
            if (addresses.put(id, address) != null) {
                throw new IllegalArgumentException("two peers have the id " + id);
            }
        }
        return new Peers(addresses);
    }

    /** Throws IllegalArgumentException if the JDK cannot dial one of the hosts, such as a name with an underscore. */
    Peers requireDialable() {
        addresses.values().forEach(address -> ServerUrls.parsePeer(address.toString()));
        return this;
    }

    private static URI parseAddress(String text) {
        Endpoint address = Endpoint.parse(text);
        if (address.port() == 0) {
            throw new IllegalArgumentException("'" + address + "' is not an address to connect to: its port is 0");
        }
        return URI.create((address.isHttps() ? "https://" : "http://") + address.authority());
    }

    /** Returns the Raft address of a peer, which must be in the list. */
    URI addressOf(long id) {
        return Objects.requireNonNull(overrides.getOrDefault(id, addresses.get(id)), () -> "no peer has the id " + id);
    }
}
