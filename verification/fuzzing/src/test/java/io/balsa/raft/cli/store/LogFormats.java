package io.balsa.raft.cli.store;

import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.file.StoreReport;

/** Runs the formatters of {@code balsa log}, which decode some entries, and discards their output. */
public final class LogFormats {

    private LogFormats() {}

    public static void format(StoreReport report, CommitRecord record) {
        LogText.lines(report, record);
        LogText.verdict(report);
        LogJson.report(report, record);
    }

    public static void format(LogEntry entry) {
        LogText.entry(entry);
        LogJson.entry(entry);
    }
}
