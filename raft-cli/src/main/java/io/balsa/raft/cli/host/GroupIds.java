package io.balsa.raft.cli.host;

import io.balsa.raft.text.Lists;
import io.balsa.raft.text.Numbers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Parses lists of group ids and ranges, such as {@code 0-99,200}. The cost does not depend on the ranges' widths. */
final class GroupIds {

    static final int MAX_GROUPS = 1_000_000;

    private static final Pattern RANGE = Pattern.compile("(\\d{1,10})(?:-(\\d{1,10}))?");

    private record Range(int first, int last) {}

    private GroupIds() {}

    /**
     * Returns each id once, in ascending order.
     *
     * @throws IllegalArgumentException if the list is malformed or names more than {@link #MAX_GROUPS} groups
     */
    static IntStream parse(String text) {
        List<Range> ranges = Lists.parse(text).stream()
                .map(GroupIds::parseRange)
                .sorted(Comparator.comparingInt(Range::first))
                .toList();
        List<Range> disjoint = new ArrayList<>();
        int highest = -1;
        for (Range range : ranges) {
            if (range.last > highest) {
                disjoint.add(new Range(Math.max(range.first, highest + 1), range.last));
                highest = range.last;
            }
        }
        long count = disjoint.stream()
                .mapToLong(range -> 1L + range.last - range.first)
                .sum();
        if (count > MAX_GROUPS) {
            throw new IllegalArgumentException("one command takes at most " + MAX_GROUPS + " groups, not " + count);
        }
        return disjoint.stream().flatMapToInt(range -> IntStream.rangeClosed(range.first, range.last));
    }

    private static Range parseRange(String item) {
        Matcher range = RANGE.matcher(item);
        if (!range.matches()) {
            throw new IllegalArgumentException("'" + item + "' is not a group id or a range such as 0-99");
        }
        int first = Numbers.parseInt(range.group(1));
        int last = range.group(2) == null ? first : Numbers.parseInt(range.group(2));
        if (last < first) {
            throw new IllegalArgumentException("the range " + item + " must ascend");
        }
        return new Range(first, last);
    }
}
