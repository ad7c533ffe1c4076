package io.balsa.raft.imports;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each stage of an import and every tenth of it. */
final class ProgressLog implements DatabaseImport.Progress {

    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.raft");

    private DatabaseImport.@Nullable Stage loggedStage;
    private int loggedTenth;

    @Override
    public void report(DatabaseImport.Stage stage, int percent) {
        if (stage != loggedStage || percent / 10 > loggedTenth) {
            loggedStage = stage;
            loggedTenth = percent / 10;
            LOG.info("database import: {} {}%", stage, percent);
        }
    }
}
