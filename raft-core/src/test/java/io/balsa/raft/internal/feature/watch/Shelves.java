package io.balsa.raft.internal.feature.watch;

import io.balsa.raft.CommandFailedException;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Key;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TableIndex;
import io.balsa.raft.typed.TimedTypedStateMachine;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A state machine with every kind of read. Commands and queries are words. */
final class Shelves extends TimedTypedStateMachine<String, String, String, String> {

    static final long WITHOUT_INDEX_KEY = 13;

    private final StateTable<String, Long> items = declareTable("items", Codec.utf8(), Codec.int64());
    private final TableIndex<String, Long> byColour = items.index("colour", (name, size) -> colourOf(size));
    private final TableIndex<String, Long> byLetter = items.multiIndex(
            "letter",
            (name, size) -> name.chars().mapToObj(c -> Key.of("" + (char) c)).toList());
    private final StateTable<Key, Long> pairs = declareTable("pairs", Key.codec(), Codec.int64());
    private final State<StringBuilder> note = state(
            new StringBuilder(),
            Codec.of(
                    text -> text.toString().getBytes(StandardCharsets.UTF_8),
                    bytes -> new StringBuilder(new String(bytes, StandardCharsets.UTF_8))));
    private transient long commands;

    Shelves() {
        super(new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.utf8()));
    }

    private static Key colourOf(long size) {
        if (size == WITHOUT_INDEX_KEY) {
            throw new IllegalArgumentException("no colour");
        }
        return Key.of(size % 4);
    }

    @Override
    protected boolean readsConcurrently() {
        return true;
    }

    @Override
    protected String execute(String command) {
        commands++;
        for (String step : command.split(";", -1)) {
            String[] words = step.split(" ", -1);
            switch (words[0]) {
                case "put" -> items.put(words[1], Long.parseLong(words[2]));
                case "remove" -> items.remove(words[1]);
                case "pair" -> pairs.put(Key.of(words[1].substring(0, 1), words[1]), Long.parseLong(words[2]));
                case "set" -> note.set(new StringBuilder(words[1]));
                case "append" -> note.get().append(words[1]);
                default -> throw new CommandFailedException(1, step, null);
            }
        }
        return "";
    }

    @Override
    public long nextDeadline() {
        return items.size() == 0 ? NO_DEADLINE : 0;
    }

    @Override
    protected void expire() {
        items.range().first().ifPresent(row -> items.remove(row.getKey()));
    }

    @Override
    protected String read(String query) {
        try {
            return String.valueOf(find(List.of(query.split(" ", -1))));
        } catch (IllegalStateException unreadableIndex) {
            return "unreadable";
        }
    }

    private Object find(List<String> words) {
        String word = words.get(words.size() - 1);
        return switch (words.get(0)) {
            case "get" -> words.stream().skip(1).map(items::get).toList();
            case "contains" -> items.contains(word);
            case "prefix" -> items.range().startingWith(word).stream().toList();
            case "between" ->
                items.range().above(words.get(1)).atMost(word).keys().toList();
            case "last" -> items.range().below(word).reversed().first();
            case "page" -> items.range().atLeast(word).page(null, 2).rows();
            case "from" ->
                StreamSupport.stream(items.from(word).spliterator(), false).toList();
            case "size" -> items.size();
            case "colour" -> byColour.with(Long.parseLong(word)).stream().toList();
            case "no-colour" -> byColour.with(Long.parseLong(word)).isEmpty();
            case "first-colour" -> byColour.atLeast(Long.parseLong(word)).first();
            case "letter" -> byLetter.with(word).page(null, 3).rows();
            case "pairs" -> pairs.with(word).stream().map(Map.Entry::getValue).toList();
            case "noted" -> Stream.of(note.get().toString()).map(items::get).toList(); // its key changes
            case "note" -> note.get();
            case "field" -> commands;
            default -> throw new IllegalArgumentException(words.get(0));
        };
    }
}
