package io.balsa.raft.cli.store;

import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.OfflineStore;
import io.balsa.raft.storage.file.StoreInspection;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --group} option of the offline commands. */
final class StoredGroupOption {

    @Option(names = "--group", paramLabel = "ID", description = "The group, if the directory is a multi-group host's.")
    private @Nullable Integer group;

    Optional<Integer> id() {
        return Optional.ofNullable(group);
    }

    StoreInspection inspect(Path data) {
        return group == null ? StoreInspection.of(data) : StoreInspection.of(data, group);
    }

    OfflineStore store(Path data) {
        return group == null ? OfflineStore.on(new NioDisk(data)) : OfflineStore.on(new NioDisk(data), group);
    }
}
