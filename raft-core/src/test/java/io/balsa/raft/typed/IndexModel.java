package io.balsa.raft.typed;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** What the indexes of one table must give, found by filtering and sorting a plain map. A key is a list of strings, numbers and nulls. */
final class IndexModel {

    private IndexModel() {}

    record RowId(String group, long number) {

        List<Object> parts() {
            return List.of(group, number);
        }

        Key key() {
            return Key.of(group, number);
        }
    }

    /** The due time may be null. */
    record Row(String owner, Long due, List<String> tags, int padding) {

        /** It changes the owner, so a key from the object that was put would be wrong. */
        static final Codec<Row> CODEC = Codec.of(
                row -> Codec.utf8().encode(row.stored().text()),
                bytes -> parse(Codec.utf8().decode(bytes)));

        Row stored() {
            return new Row(owner.toLowerCase(Locale.ROOT), due, tags, padding);
        }

        private String text() {
            List<String> fields =
                    new ArrayList<>(List.of(owner, due == null ? "" : due.toString(), " ".repeat(padding)));
            fields.addAll(tags);
            return String.join(",", fields);
        }

        private static Row parse(String text) {
            List<String> fields = List.of(text.split(",", -1));
            Long due = fields.get(1).isEmpty() ? null : Long.valueOf(fields.get(1));
            return new Row(
                    fields.get(0),
                    due,
                    fields.subList(3, fields.size()),
                    fields.get(2).length());
        }
    }

    enum Order {
        /** Its second part may be absent. */
        BY_OWNER,
        /** It omits some rows. */
        BY_DUE,
        /** It has several keys for a row. */
        BY_TAG,
        /** The table's own keys. */
        OWN;

        List<Class<?>> types() {
            return switch (this) {
                case BY_OWNER, OWN -> List.of(String.class, Long.class);
                case BY_DUE -> List.of(Long.class);
                case BY_TAG -> List.of(String.class, String.class);
            };
        }

        List<List<Object>> keysOf(RowId id, Row row) {
            return switch (this) {
                case BY_OWNER -> List.of(Arrays.asList(row.owner, row.due));
                case BY_DUE -> row.due == null ? List.of() : List.of(List.of(row.due));
                case BY_TAG ->
                    row.tags.stream()
                            .distinct()
                            .map(tag -> List.<Object>of(tag, row.owner))
                            .toList();
                case OWN -> List.of(id.parts());
            };
        }
    }

    /** One key of one row. */
    record Hit(List<Object> key, RowId id, Row row) {}

    /** A bound for the first part that is not fixed. */
    record Limit(Kind kind, Object part) {

        enum Kind {
            AT_LEAST,
            ABOVE,
            AT_MOST,
            BELOW,
            STARTING_WITH
        }

        boolean isMetBy(Object other) {
            return other != null
                    && switch (kind) {
                        case AT_LEAST -> compareParts(other, part) >= 0;
                        case ABOVE -> compareParts(other, part) > 0;
                        case AT_MOST -> compareParts(other, part) <= 0;
                        case BELOW -> compareParts(other, part) < 0;
                        case STARTING_WITH -> ((String) other).startsWith((String) part);
                    };
        }
    }

    record Selection(Order order, List<Object> fixed, List<Limit> limits, boolean isReversed) {

        static Selection all(Order order) {
            return new Selection(order, List.of(), List.of(), /* isReversed= */ false);
        }

        List<Hit> in(Map<RowId, Row> rows) {
            List<Hit> hits = new ArrayList<>();
            rows.forEach((id, row) ->
                    order.keysOf(id, row).stream().filter(this::has).forEach(key -> hits.add(new Hit(key, id, row))));
            hits.sort(this::compare);
            return hits;
        }

        /** All hits if there is no last one. */
        List<Hit> behind(Hit last, Map<RowId, Row> rows) {
            return in(rows).stream()
                    .filter(hit -> last == null || compare(hit, last) > 0)
                    .toList();
        }

        private boolean has(List<Object> key) {
            return key.subList(0, fixed.size()).equals(fixed)
                    && limits.stream().allMatch(limit -> limit.isMetBy(key.get(fixed.size())));
        }

        private int compare(Hit one, Hit other) {
            Comparator<Hit> ascending = Comparator.comparing(Hit::key, IndexModel::compareKeys)
                    .thenComparing(hit -> hit.id.parts(), IndexModel::compareKeys);
            return (isReversed ? ascending.reversed() : ascending).compare(one, other);
        }
    }

    private static int compareKeys(List<Object> one, List<Object> other) {
        return Arrays.compare(one.toArray(), other.toArray(), Comparator.nullsLast(IndexModel::compareParts));
    }

    private static int compareParts(Object one, Object other) {
        return one instanceof String text ? text.compareTo((String) other) : Long.compare((Long) one, (Long) other);
    }
}
