package io.balsa.raft.transport.http.outbound;

import static io.balsa.raft.transport.http.support.TransportLog.LOG;

import java.security.Security;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the JVM's cache of host names, which no API reports. {@code networkaddress.cache.stale.ttl} does not
 * matter here: a stale address is used only while lookups fail.
 */
final class NameCache {

    private static final int DEFAULT_SECONDS = 30;
    private static final AtomicBoolean WARNED = new AtomicBoolean();

    private NameCache() {}

    /**
     * How long the JVM may go on using a name's old address, or a failed lookup. No wait can outlast a cache that never
     * expires, so such a cache counts as the default one.
     */
    static Duration lifetime() {
        return Duration.ofSeconds(Math.max(seconds("ttl", DEFAULT_SECONDS), seconds("negative.ttl", 0)));
    }

    /** As in the JDK, the security property comes first, and a value that is not a number is ignored. */
    private static int seconds(String setting, int unset) {
        int seconds = parse(Security.getProperty("networkaddress.cache." + setting), Integer::valueOf)
                .or(() -> parse(System.getProperty("sun.net.inetaddr." + setting), Integer::decode))
                .orElse(unset);
        if (seconds >= 0) {
            return seconds;
        }
        if (!WARNED.getAndSet(true)) {
            LOG.warn(
                    "networkaddress.cache.{} never expires, so this node cannot reach a peer whose IP address changes, and such peers could"
                            + " bootstrap a second cluster if they lose their disks; set a limit, or bootstrap explicitly",
                    setting);
        }
        return DEFAULT_SECONDS;
    }

    private static Optional<Integer> parse(@Nullable String value, Function<String, Integer> parser) {
        try {
            return Optional.ofNullable(value).map(parser);
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }
}
