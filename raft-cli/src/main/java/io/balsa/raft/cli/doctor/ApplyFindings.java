package io.balsa.raft.cli.doctor;

import io.balsa.raft.cli.doctor.Doctor.Diagnosis;
import io.balsa.raft.cli.doctor.Doctor.Finding;
import io.balsa.raft.cli.host.GroupView;
import io.balsa.raft.cli.host.Replica;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.text.Lists;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The findings about state machines that threw or are stuck, and about the setting that skips a command. */
record ApplyFindings(Census census, boolean hosted) {

    private static final int MAX_NOTES = 10;

    /** The parameters are those of {@link FailedEntry#otherRemedy}. */
    Optional<Diagnosis> failure(Set<Long> stoppedBefore, Set<String> neverApplied) {
        return diagnose(Finding.APPLY_FAILED, FailedEntry::hasThrown, stoppedBefore, neverApplied);
    }

    /** Like {@link #failure}, for a command that does not end. */
    Optional<Diagnosis> stuck(Set<String> neverApplied) {
        return diagnose(Finding.APPLY_STUCK, entry -> !entry.hasThrown(), Set.of(), neverApplied);
    }

    /** One setting covers every group that may skip its command, so that hosts restart once. */
    private Optional<Diagnosis> diagnose(
            Finding finding, Predicate<FailedEntry> kind, Set<Long> stoppedBefore, Set<String> neverApplied) {
        List<FailedEntry> failures = census.groups().stream()
                .flatMap(group -> FailedEntry.in(group).stream())
                .filter(kind)
                .toList();
        if (failures.isEmpty()) {
            return Optional.empty();
        }
        List<FailedEntry> skippable = failures.stream()
                .filter(entry -> entry.otherRemedy(stoppedBefore, neverApplied).isEmpty())
                .toList();
        FailedEntry shown = (skippable.isEmpty() ? failures : skippable).getFirst();
        return Optional.of(new Diagnosis(
                finding,
                prefix(shown.group()) + shown.describe() + ". "
                        + shown.otherRemedy(stoppedBefore, neverApplied)
                                .map(remedy -> remedy
                                        + (hosted && !shown.isRunning() ? " ('group restart' starts one replica)" : ""))
                                .orElseGet(() -> skipAdvice(skippable))
                        + (failures.size() > 1 ? " (" + failures.size() + " groups are affected)" : "")));
    }

    private String skipAdvice(List<FailedEntry> failures) {
        Stream<String> present = census.groups().stream()
                .flatMap(group -> group.replicas().values().stream())
                .map(replica -> replica.json().path("skipSetting").asString(""))
                .distinct()
                .filter(setting -> !setting.isBlank())
                .flatMap(setting -> Lists.parse(setting).stream());
        Map<String, String> byIndex = new LinkedHashMap<>(); // a new entry replaces one with a mistyped term
        Stream.concat(present, failures.stream().flatMap(failure -> failure.setting().stream()))
                .forEach(entry -> byIndex.put(entry.substring(0, entry.lastIndexOf(':') + 1), entry));
        Set<Long> survivors = new TreeSet<>();
        failures.forEach(failure -> survivors.addAll(failure.survivors()));
        boolean isRunning = failures.stream().anyMatch(FailedEntry::isRunning);
        return "No member has applied the command. "
                + (isRunning
                        ? "If it is only slow, wait: once a member has finished it, it must not be skipped. If the stack in"
                                + " a server's log shows that it cannot end, skip it: restart"
                        : "Unless the cause is a fault of the machines, skip it: start")
                + " every member" + (survivors.isEmpty() ? "" : ", beginning with " + survivors + ",")
                + " with BALSA_SKIP_COMMAND=" + String.join(",", byIndex.values())
                + " and keep that; doctor then says how long it must stay"
                + (isRunning ? "; see 'A command that never ends' in docs/operating/recovery.md" : "");
    }

    /** Says of each skipped command whether it still needs the setting. */
    List<String> notes() {
        return census.groups().stream()
                .flatMap(group -> group.replicas().values().stream()
                        .flatMap(replica -> replica.skippedIndexes().stream())
                        .distinct()
                        .map(index -> prefix(group) + "the skip setting's entry for index " + index
                                + (hasVerdict(group, index) ? needDespiteVerdict(group, index) : need(group, index))))
                .limit(MAX_NOTES)
                .toList();
    }

    /** From a group's first verdict on, only a verdict fails an entry. */
    private static boolean hasVerdict(GroupView group, long index) {
        return group.replicas().values().stream()
                .filter(replica -> !group.isOutsider(replica) && replica.appliedIndex() >= index)
                .mapToLong(replica -> replica.json().path("firstFailed").asLong(0))
                .anyMatch(first -> 0 < first && first <= index);
    }

    private static String needDespiteVerdict(GroupView group, long index) {
        List<Long> behind = group.current().memberIds().stream()
                .filter(id -> !group.isWitness(id)
                        && group.on(id)
                                .filter(replica -> replica.appliedIndex() >= index)
                                .isEmpty())
                .toList();
        return behind.isEmpty()
                ? " can go: every member has the verdict"
                : " must stay until nodes " + behind + " have passed that index";
    }

    /** A new member could receive the entry from any log that holds it, and a replay knows only the skips that were logged. */
    private static String need(GroupView group, long index) {
        List<Long> holders = group.current().memberIds().stream()
                .filter(id -> group.on(id)
                        .filter(replica -> replica.json().path("firstLogIndex").asLong(0) > index)
                        .isEmpty())
                .toList();
        boolean isLogged = group.replicas().values().stream()
                .anyMatch(replica -> !group.isOutsider(replica) && replica.hasLoggedSkip(index));
        String unlogged = " while any backup precedes that index, because the log has no record of the skip (the"
                + " leader logs the skips of commands from library level " + LibraryFeature.LOGGED_SKIPS.level()
                + " on)";
        if (holders.isEmpty()) {
            return isLogged
                    ? " can go: no member's log holds that index any more, and the skip is logged"
                    : " must stay" + unlogged;
        }
        List<Long> lacking = group.replicas().values().stream()
                .filter(replica -> !group.isOutsider(replica)
                        && !replica.isWitness()
                        && !replica.skippedIndexes().contains(index))
                .map(Replica::host)
                .toList();
        return " must stay until nodes " + holders + " have compacted their logs past it"
                + (isLogged ? "" : ", and" + unlogged)
                + (lacking.isEmpty() ? "" : "; nodes " + lacking + " run without it");
    }

    private String prefix(GroupView group) {
        return hosted ? "group " + group.group() + ": " : "";
    }
}
