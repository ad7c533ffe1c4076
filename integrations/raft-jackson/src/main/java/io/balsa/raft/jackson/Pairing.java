package io.balsa.raft.jackson;

import io.balsa.raft.jackson.Document.SetPaths;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectMapper;

/**
 * Finds the copy of each member of an unordered container, without {@code equals}, by sorting both sides by their data (ADR 193).
 *
 * <p>A nested set may come back as a list in another order, while the order of a nested list is data. So the texts sort the arrays at
 * each path where any member of either side has a set, and no others.
 */
final class Pairing {

    /** @param isAmbiguous whether other members have the same text, so that the copy may be that of another, with other orders */
    record Pair(@Nullable Object value, @Nullable Object copy, boolean isAmbiguous) {}

    /** @param loose the text with every array sorted, which keeps a member beside its copy if a list has lost its order */
    private record Member(@Nullable Object value, String loose, String text, String digits, String classes) {}

    private static final Comparator<Member> BY_DATA = Comparator.comparing(Member::loose)
            .thenComparing(Member::text)
            .thenComparing(Member::digits)
            .thenComparing(Member::classes);

    private Pairing() {}

    static boolean isUnordered(@Nullable Object container) {
        return container instanceof Set || container instanceof PriorityQueue;
    }

    /**
     * Pairs two collections of one size.
     *
     * @param isReordered whether even a copy that is a list has another order. If not, positions decide where the data does not
     */
    static List<Pair> of(ObjectMapper mapper, Collection<?> values, Collection<?> copies, boolean isReordered) {
        if (values.size() < 2) {
            return byPosition(values, copies);
        }
        List<@Nullable Object> all = new ArrayList<>(values);
        all.addAll(copies);
        List<Document> documents = new ArrayList<>();
        SetPaths sets = new SetPaths();
        for (Object value : all) {
            Document document = Document.of(mapper, value);
            if (document.hasIds() && !isUnordered(copies)) {
                return byPosition(values, copies); // no codec sorts objects with ids
            }
            document.addSetsTo(sets, mapper);
            documents.add(document);
        }
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            Document document = documents.get(i);
            members.add(new Member(
                    all.get(i),
                    document.text(SetPaths.ALL, mapper),
                    document.text(sets, mapper),
                    document.digits(sets, mapper),
                    document.classes()));
        }
        List<Member> left = sorted(members.subList(0, values.size()));
        List<Member> right = sorted(members.subList(values.size(), members.size()));
        boolean usesData = isReordered || isUnordered(copies) || textsOf(left).equals(textsOf(right));
        return usesData ? byData(left, right) : byPosition(values, copies);
    }

    /** Whether both have the same JSON, apart from the order of sets, or else of all arrays. */
    static boolean areAlike(ObjectMapper mapper, Object value, Object copy, boolean ignoresOrder) {
        Document one = Document.of(mapper, value);
        Document other = Document.of(mapper, copy);
        SetPaths sets = new SetPaths();
        one.addSetsTo(sets, mapper);
        other.addSetsTo(sets, mapper);
        SetPaths sorted = ignoresOrder ? SetPaths.ALL : sets;
        return one.isKnown() && one.text(sorted, mapper).equals(other.text(sorted, mapper));
    }

    private static List<Member> sorted(List<Member> members) {
        return members.stream().sorted(BY_DATA).toList();
    }

    private static List<String> textsOf(List<Member> members) {
        return members.stream().map(Member::text).toList();
    }

    private static List<Pair> byData(List<Member> values, List<Member> copies) {
        List<Pair> pairs = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            String text = values.get(i).text;
            boolean isTied = (i > 0 && text.equals(values.get(i - 1).text))
                    || (i + 1 < values.size() && text.equals(values.get(i + 1).text));
            boolean isAmbiguous = isTied && !text.isEmpty() && text.equals(copies.get(i).text);
            pairs.add(new Pair(values.get(i).value, copies.get(i).value, isAmbiguous));
        }
        return pairs;
    }

    private static List<Pair> byPosition(Collection<?> values, Collection<?> copies) {
        List<Pair> pairs = new ArrayList<>();
        Iterator<?> copied = copies.iterator();
        values.forEach(value -> pairs.add(new Pair(value, copied.next(), false)));
        return pairs;
    }
}
