package io.balsa.raft.cli.store;

import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.runtime.state.VerdictEntry;
import io.balsa.raft.remote.admin.json.AdminJson;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.SnapshotInfo;
import io.balsa.raft.storage.file.CorruptionException;
import io.balsa.raft.storage.file.StoreReport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** JSON output of {@code balsa log}. */
final class LogJson {

    static final String DATA_FIELD = "dataBase64";

    private LogJson() {}

    /** All that a look has found. */
    static Map<String, @Nullable Object> report(StoreReport report, CommitRecord record) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("cluster", report.identity().cluster());
        json.put("node", report.identity().node().value());
        if (report.identity().witness()) {
            json.put("witness", true);
        }
        json.put("storeId", Long.toHexString(report.identity().storeId()));
        json.put("inUse", report.inUse());
        json.put("term", report.hardState().map(state -> state.currentTerm()).orElse(null));
        json.put(
                "votedFor",
                report.hardState()
                        .flatMap(state -> state.votedFor())
                        .map(NodeId::value)
                        .orElse(null));
        json.put("log", log(report.log()));
        json.put("committedIndex", record.committed().index());
        json.put("committedTerm", record.committed().term());
        json.put("contradicted", record.isContradicted(report.log().last()));
        json.put("joint", report.membership().isJoint());
        json.put("members", members(report.membership()));
        json.put("snapshots", report.snapshots().stream().map(LogJson::snapshot).toList());
        json.putAll(verdict(report));
        return json;
    }

    /** Whether the store is intact, and if not, where and how it is corrupt. */
    static Map<String, @Nullable Object> verdict(StoreReport report) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("sound", (report.inUse() && report.isSound()) ? null : report.isSound());
        json.put("startable", report.inUse() ? null : report.refusals().isEmpty());
        json.put("damage", report.damage().stream().map(LogJson::damage).toList());
        return json;
    }

    private static Map<String, @Nullable Object> damage(CorruptionException damage) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("file", damage.file());
        json.put("offset", damage.offset());
        json.put("index", damage.index() > 0 ? damage.index() : null);
        json.put("cause", damage.problem());
        json.put("message", damage.getMessage());
        return json;
    }

    private static Map<String, @Nullable Object> log(StoreReport.Log log) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("baseIndex", log.base().index());
        json.put("baseTerm", log.base().term());
        json.put("lastIndex", log.last().index());
        json.put("lastTerm", log.last().term());
        json.put("segments", log.segments());
        json.put("bytes", log.bytes());
        json.put("runs", log.runs());
        json.put("tornRuns", log.tornRuns());
        json.put("closed", log.closed());
        return json;
    }

    private static List<Map<String, Object>> members(Membership membership) {
        return membership.members().values().stream()
                .map(member -> AdminJson.member(member, membership::isVoter))
                .toList();
    }

    private static Map<String, @Nullable Object> snapshot(StoreReport.Snapshot snapshot) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("file", snapshot.file());
        json.put("index", snapshot.last().index());
        json.put("term", snapshot.last().term());
        json.put("bytes", snapshot.info().map(SnapshotInfo::sizeBytes).orElse(null));
        return json;
    }

    /** One entry; its payload in base 64, as it may be anything. The printer fills in {@link #DATA_FIELD}. */
    static Map<String, @Nullable Object> entry(LogEntry entry) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("index", entry.index());
        json.put("term", entry.term());
        json.put("kind", entry.kind().name().toLowerCase(Locale.ROOT));
        json.put("bytes", entry.data().length);
        json.put(DATA_FIELD, "");
        LogText.elapsedMillis(entry).ifPresent(millis -> json.put("elapsedMillis", millis));
        switch (VerdictEntry.in(entry).orElse(null)) {
            case VerdictEntry.Verdict verdict -> json.put("verdict", verdict.failed());
            case VerdictEntry.Resignation resignation -> json.put("resignation", resignation);
            case null -> {}
        }
        return json;
    }
}
