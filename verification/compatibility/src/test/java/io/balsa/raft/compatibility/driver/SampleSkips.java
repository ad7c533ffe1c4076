package io.balsa.raft.compatibility.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.RaftNode;
import io.balsa.raft.jackson.JacksonCodec;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Key;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A typed service whose store has what library level 7 added: a skipped command before its snapshot and one behind it, composite keys,
 * and values with half a surrogate pair.
 *
 * <p>The golden files hold what {@link #create} wrote and what {@link #resume} made of it, so neither may change its commands.
 */
final class SampleSkips extends TypedStateMachine<String, String, String, String> {

    private static final String POISON = "poison";
    private static final String SETTING = "balsa.skipCommand";
    private static final Pattern LOCATION = Pattern.compile("\\p{XDigit}{16}:(\\d+):\\d+");

    private final StateTable<Key, String> notes = declareTable("notes", Key.codec(), Codec.utf8());
    private final StateTable<UUID, String> latest =
            declareTable("latest", JacksonCodec.canonical(UUID.class), Codec.utf8());
    private final boolean isFixed;

    private SampleSkips(boolean isFixed) {
        super(new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.utf8()));
        this.isFixed = isFixed;
    }

    /** Sets a system property for a while, so it needs a JVM of its own. */
    static void create(Path store) throws IOException {
        try (RaftNode node = skipPoisonAfter("zoë", store)) {
            node.snapshots().trigger().join();
        }
        try (RaftNode node = skipPoisonAfter("ann", store)) {
            note(node, "bob");
        }
    }

    /** Runs without the setting, and would apply the poison commands. Adds a note, and takes a snapshot of all rows. */
    static void resume(Path store) throws IOException {
        try (RaftNode node = SampleStores.start(store, new SampleSkips(/* isFixed= */ true))) {
            note(node, "eve");
            node.snapshots().trigger().join();
        }
    }

    /** Returns the restarted node, once it has logged the skip. */
    private static RaftNode skipPoisonAfter(String author, Path store) throws IOException {
        String failure;
        try (RaftNode node = SampleStores.start(store, new SampleSkips(/* isFixed= */ false))) {
            note(node, author);
            failure = node.propose(POISON.getBytes(UTF_8))
                    .handle((_, thrown) -> String.valueOf(thrown))
                    .join();
        }
        Matcher location = LOCATION.matcher(failure);
        if (!location.find()) {
            throw new AssertionError("expected the location of a poison command, not " + failure);
        }
        System.setProperty(SETTING, location.group());
        try {
            RaftNode node = SampleStores.start(store, new SampleSkips(/* isFixed= */ false));
            node.awaitApplied(Long.parseLong(location.group(1)) + 2).join(); // the no-op, and then the record
            return node;
        } finally {
            System.clearProperty(SETTING);
        }
    }

    private static void note(RaftNode node, String author) {
        node.propose(author.getBytes(UTF_8)).join();
    }

    /** A note repeats the one before it, so a row that was restored wrongly also changes the new rows. */
    @Override
    protected String execute(String author) {
        if (author.equals(POISON) && !isFixed) {
            throw new LinkageError("this command stops the node");
        }
        long number = notes.size();
        UUID previous = new UUID(-1, number - 1);
        UUID id = new UUID(-1, number);
        String text = latest.get(previous).orElse("\udc00") + author + "\ud83d";
        latest.remove(previous);
        latest.put(id, text);
        notes.put(
                Key.of(
                        author,
                        -number,
                        true,
                        id,
                        Instant.ofEpochSecond(number, 1),
                        new byte[] {0, 2},
                        Optional.empty()),
                text);
        return text;
    }

    @Override
    protected String read(String query) {
        return Long.toString(notes.size());
    }
}
