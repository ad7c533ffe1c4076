package io.balsa.raft.jackson;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Levels;
import io.balsa.raft.RaftNode;
import io.balsa.raft.fixtures.nodes.Nodes;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.IntNode;
import tools.jackson.databind.node.NullNode;

@DisplayName("MissingDocumentTest: On real nodes, a missing document")
final class MissingDocumentTest {

    record Document(Optional<JsonNode> body) {}

    private static final Document NONE = new Document(Optional.empty());

    private static final Protocol<Document, Document, String, Document> PROTOCOL =
            JacksonCodec.protocol(Document.class, Document.class, String.class, Document.class);

    /** Keeps the latest document, and notes what each part of it sees. */
    private static final class Store extends TypedStateMachine<Document, Document, String, Document> {
        final transient Set<String> seen = ConcurrentHashMap.newKeySet();
        final State<Document> initial = state(NONE, JacksonCodec.canonical(Document.class));
        final StateTable<Long, Document> rows =
                declareTable("rows", Codec.int64(), JacksonCodec.canonical(Document.class));

        final transient CompletableFuture<Document> givenUp = new CompletableFuture<>();
        volatile boolean decodesOnHelper;

        Store() {
            super(PROTOCOL);
        }

        @Override
        protected void check(Document command) {
            see("check", command);
        }

        @Override
        protected Document execute(Document command) {
            see("command", command);
            see("helper", onNewThread(this::row));
            if (decodesOnHelper) {
                see(
                        "helper's codec",
                        CompletableFuture.supplyAsync(Store::decodeNone, task -> new Thread(task, "other").start())
                                .applyToEither(givenUp, document -> document)
                                .join());
            }
            rows.put(1L, command.body().filter(JsonNode::isNumber).isPresent() ? command : NONE);
            see("row", row());
            return NONE;
        }

        @Override
        protected Document read(String query) {
            see("query", row());
            return new Document(row().body().filter(JsonNode::isNumber));
        }

        static Document decodeNone() {
            return PROTOCOL.commands().decode(PROTOCOL.commands().encode(NONE));
        }

        static Document decodeAfterAnExport() {
            try {
                new Store().snapshot().orElseThrow().writeTo(OutputStream.nullOutputStream());
                new Store().captureContents().orElseThrow().writeTo(part -> OutputStream.nullOutputStream());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return decodeNone();
        }

        private Document row() {
            return rows.get(1L).orElse(NONE);
        }

        private void see(String place, Document document) {
            seen.add(place + (document.body().isPresent() ? " present" : " empty"));
        }
    }

    @AutoClose
    private final Nodes nodes = new Nodes("c");

    @Test
    void isAwaitedUntilItExists() throws Exception {
        var client = PROTOCOL.client(nodes.start(nodes.builder(1, 1).stateMachine(new Store())));
        get(nodes.leader().barrier());
        Document created = new Document(Optional.of(IntNode.valueOf(7)));

        var awaited = client.await("", found -> found.body().isPresent());
        Document before = get(client.read(""));
        get(client.propose(created));

        assertThat(before).isEqualTo(NONE);
        assertThat(get(awaited)).isEqualTo(created);
    }

    @Test
    void isEmptyInAnAnswerAtOnceAndForTheStateMachineFromLevel6() throws Exception {
        Store store = new Store();
        nodes.config(config -> config.forwardProposals(true));
        RaftNode node = nodes.start(nodes.builderAtLevelOne(1, 3).stateMachine(store));
        nodes.start(nodes.builderAtLevelOne(2, 3).stateMachine(new Store()));
        get(node.awaitLeader());
        var client = PROTOCOL.client(node);

        assertThat(get(client.propose(NONE)).body())
                .as("below level 3, a command's result has the same bytes for both")
                .contains(NullNode.getInstance());
        assertThat(get(client.read(""))).isEqualTo(NONE);
        store.seen.remove("helper empty"); // there was no row yet
        get(client.propose(NONE));
        get(client.read(""));
        assertThat(onNewThread(Store::decodeNone).body()).as("beside the node").isEmpty();
        assertThat(onNewThread(Store::decodeAfterAnExport).body())
                .as("on a thread that has worked for another state")
                .isEmpty();
        assertThat(node.levels().orElseThrow().library()).isEqualTo(1);
        assertThat(store.seen)
                .containsOnly("check present", "command present", "row present", "helper present", "query present");

        nodes.start(nodes.builderAtLevelOne(3, 3).stateMachine(new Store()));
        await().ignoreExceptions()
                .until(() -> get(nodes.leader().features().activate(new Levels(6, 1)))
                                .library()
                        >= 6);
        get(client.read(""));
        store.decodesOnHelper = true;
        store.seen.clear();

        assertThat(get(client.propose(NONE))).isEqualTo(NONE);
        assertThat(get(client.read(""))).isEqualTo(NONE);
        assertThat(store.seen)
                .containsOnly(
                        "check empty",
                        "command empty",
                        "row empty",
                        "helper empty",
                        "helper's codec empty",
                        "query empty");
    }

    @Test
    void isEmptyOnEveryThreadOfALevel6NodeBesideAnOlderNode() throws Exception {
        Store store = new Store();
        store.decodesOnHelper = true;
        var client = PROTOCOL.client(nodes.start(nodes.builder(1, 1).stateMachine(store)));
        get(nodes.leader().barrier());
        get(client.propose(NONE));

        try (Nodes older = new Nodes("older")) {
            get(PROTOCOL.client(startOlder(older, new Store(), new Store())).propose(NONE));
            get(client.propose(NONE));

            assertThat(store.seen)
                    .contains("helper empty", "helper's codec empty")
                    .noneMatch(seen -> seen.endsWith("present"));
        }
    }

    @Tag("long")
    @Test
    void stallsANodeBelowLevel6WhoseCommandDecodesItOnAnotherThread() throws Exception {
        Store[] stores = {new Store(), new Store()};
        for (Store store : stores) {
            store.decodesOnHelper = true;
        }
        RaftNode leader = startOlder(nodes, stores);

        var command = PROTOCOL.client(leader).propose(NONE);

        try {
            await().untilAsserted(() -> assertThat(
                            nodes.all().stream().map(RaftNode::health).toList().toString())
                    .contains("thread \"other\" waits for", "below library level 6, an absent Optional is decoded"));
            assertThat(command).isNotDone();
        } finally {
            Stream.of(stores).forEach(store -> store.givenUp.complete(NONE));
        }
    }

    /** Starts two of three members, and returns the leader. */
    private static RaftNode startOlder(Nodes group, Store... stores) throws Exception {
        group.start(group.builderAtLevelOne(1, 3).stateMachine(stores[0]));
        group.start(group.builderAtLevelOne(2, 3).stateMachine(stores[1]));
        return group.leader();
    }

    @Test
    void inTheInitialStateIsReadAsEarlierReleasesReadIt() {
        assertThat(new Store().initial.get().body()).isPresent();
    }

    private static Document onNewThread(Supplier<Document> work) {
        return CompletableFuture.supplyAsync(work, task -> new Thread(task).start())
                .join();
    }

    private static <T> T get(Future<T> future) throws Exception {
        return future.get(30, SECONDS);
    }
}
