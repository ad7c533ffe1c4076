package io.balsa.raft.cli.host;

import io.balsa.raft.remote.admin.HostClient;
import java.util.Collections;
import java.util.Iterator;
import java.util.OptionalInt;
import java.util.Spliterators;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/** Reads a host's paged list of replicas, and holds only one page at a time. The first page is fetched at once. */
final class ReplicaPages extends Spliterators.AbstractSpliterator<Replica> {

    private final HostClient host;
    private final HostClient.Filter filter;
    private final int pageRows;
    private Iterator<JsonNode> rows = Collections.emptyIterator();
    private OptionalInt nextPage = OptionalInt.empty(); // the first group id of the next page

    ReplicaPages(HostClient host, HostClient.Filter filter, int from, int pageRows) {
        super(Long.MAX_VALUE, ORDERED);
        this.host = host;
        this.filter = filter;
        this.pageRows = pageRows;
        fetch(from);
    }

    @Override
    public boolean tryAdvance(Consumer<? super Replica> action) {
        while (!rows.hasNext()) {
            if (nextPage.isEmpty()) {
                return false;
            }
            fetch(nextPage.getAsInt());
        }
        action.accept(new Replica(rows.next()));
        return true;
    }

    private void fetch(int from) {
        rows = Collections.emptyIterator(); // frees the previous page before the next one is parsed
        JsonNode page = host.groups(filter, from, pageRows);
        rows = page.path("groups").iterator();
        nextPage =
                page.path("next").isNumber() ? OptionalInt.of(page.path("next").asInt()) : OptionalInt.empty();
    }
}
