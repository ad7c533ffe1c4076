package io.balsa.raft.cli.witness;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.SnapshotConfig;
import io.balsa.raft.remote.setting.BuilderSetting;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Option;

/** The witness's {@link RaftConfig}. {@code --set} calls the builders by reflection, so that a new setting needs no new option. */
final class ConfigOptions {

    private static final String SNAPSHOTS = "snapshots.";

    private final RaftConfig.Builder config = RaftConfig.builder().transferOnClose(true);

    @Option(
            names = "--set",
            paramLabel = "NAME=VALUE",
            description = {
                "A setting of the peers' RaftConfig, such as maxCommandBytes=8MiB or"
                        + " snapshots.everyEntries=50000. May be repeated.",
                "transferOnClose is on by default."
            })
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--election-timeout", paramLabel = "DURATION", description = "The peers' value (default: 1s).")
    void electionTimeout(Duration timeout) {
        config.electionTimeout(timeout);
    }

    @Option(names = "--heartbeat", paramLabel = "DURATION", description = "The peers' value (default: 100ms or less).")
    void heartbeat(Duration interval) {
        config.heartbeatInterval(interval);
    }

    @Option(names = "--lease-reads", description = "Give this if the peers serve lease reads.")
    void leaseReads(boolean enabled) {
        config.leaseReads(enabled);
    }

    RaftConfig config() {
        SnapshotConfig.Builder snapshots = SnapshotConfig.builder();
        settings.forEach((name, value) -> {
            try {
                boolean nested = name.startsWith(SNAPSHOTS);
                set(nested ? snapshots : config, name.substring(nested ? SNAPSHOTS.length() : 0), value);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("--set " + name + "=" + value + ": " + e.getMessage(), e);
            }
        });
        return config.snapshots(snapshots.build()).build();
    }

    private static void set(Object builder, String name, String value) {
        BuilderSetting.find(builder, name)
                .orElseThrow(() -> new IllegalArgumentException(
                        "the setting is unknown; use one of " + BuilderSetting.names(builder)))
                .set(builder, value);
    }
}
