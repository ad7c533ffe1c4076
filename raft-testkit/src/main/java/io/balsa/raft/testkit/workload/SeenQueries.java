package io.balsa.raft.testkit.workload;

import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The first distinct encoded queries that a user's state machines got in a run, for {@link LaggingViews}. */
final class SeenQueries {

    private static final int MAX_QUERIES = 256;

    private final Set<ByteBuffer> queries = new LinkedHashSet<>();

    void add(byte[] query) {
        if (queries.size() < MAX_QUERIES) {
            queries.add(ByteBuffer.wrap(query.clone()));
        }
    }

    List<byte[]> all() {
        return queries.stream().map(ByteBuffer::array).toList();
    }
}
