package io.balsa.raft.remote.http;

import java.util.Map;
import java.util.Optional;

/**
 * An authorized request whose body has been read.
 *
 * @param exchange its headers and connection; do not read its body or respond through it
 * @param caller who sent it
 * @param group the {@code group} query parameter; 0 by default
 * @param parameters the decoded query parameters
 * @param body at most the route's {@link Route#maxBodyBytes}
 */
@SuppressWarnings("ArrayRecordComponent") // requests are never compared
public record Request(Exchange exchange, Caller caller, int group, Map<String, String> parameters, byte[] body) {

    /** The decoded path below the mount point. */
    public String path() {
        return exchange.path();
    }

    /** The first value of a header. */
    public Optional<String> header(String name) {
        return exchange.header(name);
    }

    /** A query parameter. */
    public Optional<String> parameter(String name) {
        return Optional.ofNullable(parameters.get(name));
    }
}
