package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.internal.core.identity.History;
import io.balsa.raft.storage.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The start-up settings with which an operator finds and skips a command that stops every node (ADR 126). Immutable. */
public final class PoisonSettings {

    public static final PoisonSettings NONE = new PoisonSettings(List.of(), List.of(), List.of());

    private static final String NUMBER = "([1-9]\\d{0,17})";
    private static final Setting SKIP = new Setting(
            "balsa.skipCommand",
            "BALSA_SKIP_COMMAND",
            "HISTORY:INDEX:TERM",
            "(\\p{XDigit}{16}):" + NUMBER + ":" + NUMBER);
    private static final Setting SINGLY =
            new Setting("balsa.applySingly", "BALSA_APPLY_SINGLY", "FIRST:LAST", NUMBER + ":" + NUMBER);

    private record Setting(String property, String variable, String form, String pattern) {

        /** The system property takes precedence. */
        List<Matcher> read() {
            String value = System.getProperty(property, Objects.requireNonNullElse(System.getenv(variable), ""));
            List<Matcher> items = new ArrayList<>();
            for (String item : value.isBlank() ? new String[0] : value.split(",", -1)) {
                Matcher parts = Pattern.compile(pattern).matcher(item.strip());
                if (!parts.matches()) {
                    throw invalid(item);
                }
                items.add(parts);
            }
            return items;
        }

        IllegalArgumentException invalid(String item) {
            return new IllegalArgumentException(variable + " or -D" + property + " has '" + item
                    + "', but must be a comma-separated list of " + form);
        }
    }

    private record Skip(long history, long index, long term) {

        boolean isIn(History current) {
            return current.id() == history
                    || current.forkFrom(History.of(history))
                            .filter(shared -> index <= shared.index())
                            .isPresent();
        }
    }

    private final List<Skip> skips;
    private final List<LogPosition> logged;
    private final List<IndexRange> singles; // includes the skipped entries

    private PoisonSettings(List<Skip> skips, List<LogPosition> logged, List<IndexRange> singles) {
        this.logged = logged;
        this.skips = skips;
        this.singles = singles;
    }

    /** Reads the system properties and the environment. Throws {@link IllegalArgumentException} if a setting is malformed. */
    public static PoisonSettings read() {
        List<Skip> skips = SKIP.read().stream()
                .map(item -> new Skip(Long.parseUnsignedLong(item.group(1), 16), number(item, 2), number(item, 3)))
                .toList();
        List<IndexRange> singles = new ArrayList<>();
        skips.forEach(skip -> singles.add(new IndexRange(skip.index, skip.index)));
        for (Matcher item : SINGLY.read()) {
            if (number(item, 1) > number(item, 2)) {
                throw SINGLY.invalid(item.group());
            }
            singles.add(new IndexRange(number(item, 1), number(item, 2)));
        }
        return singles.isEmpty() ? NONE : new PoisonSettings(skips, List.of(), singles);
    }

    /** These settings, which also skip what the node's own log records as skipped, as far as it holds those commands (ADR 276). */
    public PoisonSettings honoring(SkippedCommands recorded, long baseIndex) {
        if (recorded.equals(SkippedCommands.NONE)) {
            return this;
        }
        List<LogPosition> held =
                recorded.all().stream().filter(skip -> skip.index() > baseIndex).toList();
        List<IndexRange> alone = new ArrayList<>(singles);
        held.forEach(skip -> alone.add(new IndexRange(skip.index(), skip.index())));
        return held.isEmpty() ? this : new PoisonSettings(skips, held, alone);
    }

    private static long number(Matcher item, int group) {
        return Long.parseLong(item.group(group));
    }

    /** The last index that may share a batch or a transaction with this one. */
    long lastBatchedWith(long index) {
        long last = Long.MAX_VALUE;
        for (int i = 0; i < singles.size(); i++) {
            if (index <= singles.get(i).to()) {
                last = Math.min(last, Math.max(index, singles.get(i).from() - 1));
            }
        }
        return last;
    }

    boolean skips(History history, long index, long term) {
        return (!skips.isEmpty() && skips.contains(new Skip(history.id(), index, term)))
                || (!logged.isEmpty() && logged.contains(new LogPosition(index, term)));
    }

    String skipSetting() {
        return String.join(
                ",",
                skips.stream()
                        .map(skip -> History.of(skip.history) + ":" + skip.index + ":" + skip.term)
                        .toList());
    }

    List<Long> skippedIndexes(History history, History standIn) {
        return skips.stream()
                .filter(skip -> skip.isIn(history) || skip.isIn(standIn))
                .map(Skip::index)
                .sorted()
                .toList();
    }
}
