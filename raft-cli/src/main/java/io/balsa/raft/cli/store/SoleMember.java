package io.balsa.raft.cli.store;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.remote.admin.ServerUrls;
import io.balsa.raft.text.Endpoint;

/** The only member of a restored or forced membership. */
final class SoleMember {

    private SoleMember() {}

    /** Throws an {@link IllegalArgumentException} if later members could not reach the address. */
    static Member of(long id, String address) {
        if (Endpoint.parse(address).isWildcard()) {
            throw new IllegalArgumentException("--address " + address
                    + " is a wildcard, which is only for listening; use the address at which peers reach the node");
        }
        return Member.of(id, ServerUrls.parsePeer(address).toString());
    }
}
