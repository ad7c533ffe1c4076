package io.balsa.raft.examples.kvstore.cli;

import io.balsa.raft.MembershipPolicy;
import io.balsa.raft.examples.kvstore.server.Peers;
import io.balsa.raft.examples.kvstore.server.SelfManaged;
import io.balsa.raft.examples.kvstore.server.StartMode;
import io.balsa.raft.text.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** Server options for self-managed membership. */
final class SelfManagedOptions {

    private static final List<String> DEPENDENT =
            List.of("--advertise", "--voters", "--replace-after", "--remove-after");

    @Option(
            names = "--self-managed",
            description = "Bootstrap, join or rejoin as needed, and replace lost voters. Give all servers the same"
                    + " --peers, with at least three members; the list need not include this server.")
    private boolean enabled;

    @Option(
            names = "--advertise",
            paramLabel = "HOST:PORT",
            description = "With --self-managed: where peers reach this server (default: its entry in --peers, or else"
                    + " --listen).")
    private @Nullable Endpoint advertised;

    @Option(
            names = "--voters",
            defaultValue = "3",
            paramLabel = "N",
            description = "With --self-managed: the wanted number of voters, 3, 5, 7 or 9; further servers are spares"
                    + " (default: ${DEFAULT-VALUE}).")
    private int voters;

    @Option(
            names = "--replace-after",
            defaultValue = "5m",
            paramLabel = "DURATION",
            description = "With --self-managed: how long a voter may be silent before a spare replaces it (default:"
                    + " ${DEFAULT-VALUE}).")
    private Duration replaceAfter = Duration.ZERO;

    @Option(
            names = "--remove-after",
            defaultValue = "24h",
            paramLabel = "DURATION",
            description = "With --self-managed: how long a learner may be silent before it is removed (default:"
                    + " ${DEFAULT-VALUE}).")
    private Duration removeAfter = Duration.ZERO;

    /**
     * Returns the mode that these options and {@code --join} select.
     *
     * @throws IllegalArgumentException if an option is invalid or would be ignored
     */
    StartMode mode(ParseResult given, boolean join, long id, Peers peers, Endpoint listen) {
        if (!enabled) {
            for (String option : DEPENDENT) {
                if (given.hasMatchedOption(option)) {
                    throw new IllegalArgumentException(option + " needs --self-managed");
                }
            }
            return join ? StartMode.Manual.JOIN : StartMode.Manual.BOOTSTRAP;
        }
        if (join) {
            throw new IllegalArgumentException(
                    "--self-managed and --join exclude each other: a self-managed server joins by itself");
        }
        MembershipPolicy policy =
                MembershipPolicy.voters(voters).replaceAfter(replaceAfter).removeAfter(removeAfter);
        return SelfManaged.of(id, peers, listen, Optional.ofNullable(advertised), policy);
    }
}
