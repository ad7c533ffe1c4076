package io.balsa.raft.examples.kvstore.server;

import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.text.Endpoint;
import java.net.URI;
import java.util.Optional;

/**
 * The settings of a server with self-managed membership.
 *
 * @param address the address at which peers reach the server
 * @param policy the policy that the server applies while it leads
 */
public record SelfManaged(URI address, MembershipPolicy policy) implements StartMode {

    private static final int MIN_INITIAL_MEMBERS = 3;

    /**
     * Takes the server's address from its entry among the peers, or else the advertised one, or else the listen address.
     *
     * @throws IllegalArgumentException if there are too few peers, or they could not reach the server at that address
     */
    public static SelfManaged of(
            long id, Peers peers, Endpoint listen, Optional<Endpoint> advertised, MembershipPolicy policy) {
        if (peers.addresses().size() < MIN_INITIAL_MEMBERS) {
            throw new IllegalArgumentException(
                    "--self-managed needs at least " + MIN_INITIAL_MEMBERS + " initial members in --peers, which has "
                            + peers.addresses().keySet());
        }
        URI listed = peers.addresses().get(id);
        if (listed == null) {
            return new SelfManaged(unlistedAddress(id, peers, advertised.orElse(listen)), policy);
        }
        if (advertised.isPresent() && !isSame(advertised.get(), listed)) {
            throw new IllegalArgumentException(
                    "--advertise is " + advertised.get() + ", but --peers lists node " + id + " at " + listed);
        }
        return new SelfManaged(listed, policy);
    }

    private static URI unlistedAddress(long id, Peers peers, Endpoint own) {
        if (own.port() == 0 || own.isWildcard()) {
            throw new IllegalArgumentException("node " + id + " is not in --peers, and its peers cannot connect to "
                    + own + "; give a reachable host and port in --advertise");
        }
        peers.addresses().forEach((other, address) -> {
            if (isSame(own, address)) {
                throw new IllegalArgumentException(
                        "node " + id + " has the address " + own + ", which --peers gives to node " + other);
            }
        });
        return own.toUri();
    }

    private static boolean isSame(Endpoint one, URI other) {
        return Endpoint.isSame(one.toString(), other.toString());
    }
}
