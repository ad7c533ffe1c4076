package io.balsa.raft.remote.admin;

import io.balsa.raft.RaftNode;
import io.balsa.raft.remote.admin.json.QueryParameters;
import io.balsa.raft.remote.http.HttpProblem;
import io.balsa.raft.remote.http.Request;
import io.balsa.raft.remote.http.Response;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.storage.StorageException;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Serves {@code GET /admin/log}. Its read index proves that the server is not partitioned, and shows how far the caller trails. */
record LogCall(RaftNode node, Request request) {

    private static final Duration READ_INDEX_TIMEOUT = Duration.ofSeconds(3);

    Response run() throws IOException {
        LogPosition after = new LogPosition(number(AdminRoute.AFTER), number(AdminRoute.TERM));
        if (node.identity().witness()) {
            return Response.error(409, "this server is a witness; ask a full replica");
        }
        Response reply = Outcomes.await(
                node.readIndex(),
                READ_INDEX_TIMEOUT,
                readIndex -> Outcomes.await(
                        node.snapshots().committedEntries(after, LogPage.FULL_BYTES),
                        runs -> joined(after, readIndex, runs),
                        failure -> failedRead(readIndex, failure)),
                LogCall::unavailable);
        return reply.status() == 504 ? Response.error(503, "this server cannot reach a quorum") : reply;
    }

    /**
     * A cluster whose disks were rolled back repeats indexes and terms. So before the caller continues its log, its last entry is compared,
     * unless that is compacted or begins its term. An idle cluster thus reads nothing.
     */
    private Response joined(LogPosition after, long readIndex, List<EntryRun> runs) throws IOException {
        Optional<String> theirs = request.header(LogPage.CHECKSUM_HEADER);
        long index = after.index();
        if (runs.isEmpty() || theirs.isEmpty() || index <= 1) {
            return page(LogPage.Status.FOLLOWS, readIndex, runs);
        }
        return Outcomes.await(
                node.snapshots().committedEntries(new LogPosition(index - 1, after.term()), 1),
                ours -> theirs.get()
                                .equals(HexFormat.of()
                                        .toHexDigits(ours.getFirst()
                                                .slice(index, index)
                                                .checksum()))
                        ? page(LogPage.Status.FOLLOWS, readIndex, runs)
                        : page(LogPage.Status.CONFLICT, readIndex, List.of()),
                failure -> failure instanceof StorageException || failure instanceof IllegalArgumentException
                        ? page(LogPage.Status.FOLLOWS, readIndex, runs)
                        : unavailable(failure));
    }

    private long number(String name) {
        return QueryParameters.number(
                name, request.parameter(name).orElseThrow(() -> new HttpProblem(400, name + " is missing")));
    }

    private Response failedRead(long readIndex, @Nullable Throwable failure) {
        if (failure instanceof StorageException) {
            return page(LogPage.Status.GONE, readIndex, List.of());
        }
        if (failure instanceof UnsupportedOperationException) { // no retry can help, as with a witness
            return Response.error(409, String.valueOf(failure.getMessage()));
        }
        return failure instanceof IllegalArgumentException
                ? page(LogPage.Status.CONFLICT, readIndex, List.of())
                : unavailable(failure);
    }

    private static Response unavailable(@Nullable Throwable failure) {
        return Response.error(503, String.valueOf(failure == null ? null : failure.getMessage()));
    }

    private Response page(LogPage.Status status, long readIndex, List<EntryRun> runs) {
        LogPage page = new LogPage(status, node.historyId().orElse(""), readIndex, runs);
        return Response.of(200, "application/octet-stream", page.encode());
    }
}
