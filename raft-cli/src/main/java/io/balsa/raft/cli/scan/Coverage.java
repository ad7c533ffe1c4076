package io.balsa.raft.cli.scan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/** What one pass over the groups has covered. It keeps the ids of failed groups, and the first few messages. */
public final class Coverage {

    private static final int MAX_MESSAGES = 10;

    private final SortedSet<Long> hosts;
    private final SortedSet<Long> withoutHosts = new TreeSet<>();
    private final SortedSet<Integer> failed = new TreeSet<>();
    private final List<String> gaps = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private int succeeded;

    Coverage(SortedSet<Long> hosts) {
        this.hosts = hosts;
    }

    void succeed() {
        succeeded++;
    }

    void fail(int group, String reason) {
        if (failed.add(group) && failures.size() < MAX_MESSAGES) {
            failures.add("group " + group + ": " + reason);
        }
    }

    /** Records why there may be groups that the pass did not see. */
    void gap(String reason) {
        gaps.add(reason);
    }

    void excuse(long host) {
        withoutHosts.add(host);
        notes.add("host " + host + " was not asked, so groups that only it knows are not covered");
    }

    void note(String note) {
        if (notes.size() < MAX_MESSAGES) {
            notes.add(note);
        }
    }

    /** Whether every group was seen and none failed. */
    public boolean isComplete() {
        return failed.isEmpty() && gaps.isEmpty();
    }

    public int succeeded() {
        return succeeded;
    }

    public SortedSet<Integer> failed() {
        return Collections.unmodifiableSortedSet(failed);
    }

    /** The hosts whose groups were listed. */
    public SortedSet<Long> hosts() {
        return Collections.unmodifiableSortedSet(hosts);
    }

    /** The members that were down, and that {@code --without-host} named. */
    public SortedSet<Long> withoutHosts() {
        return Collections.unmodifiableSortedSet(withoutHosts);
    }

    /** The lines for standard error. */
    public List<String> warnings() {
        List<String> lines = new ArrayList<>(notes);
        lines.addAll(errors());
        return lines;
    }

    List<String> errors() {
        List<String> errors = new ArrayList<>(gaps);
        errors.addAll(failures);
        return errors;
    }

    /** The fields that the JSON output of every {@code --all-groups} command has. */
    public Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("complete", isComplete());
        json.put("succeeded", succeeded);
        json.put("failed", failed.size());
        json.put("hosts", hosts);
        json.put("withoutHosts", withoutHosts);
        json.put("errors", errors());
        return json;
    }
}
