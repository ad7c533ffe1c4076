package io.balsa.raft.cli.verify;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The outcome for one group. Its components, and those of its replicas, are fields of the JSON output. */
record GroupReport(int group, long index, Verdict result, List<Replica> replicas) {

    static final String AGREES = "agrees";

    private static final String DIFFERS = "differs";
    private static final String DISPUTED = "disputed";
    private static final String WITNESS = "witness";
    private static final String ABSENT = "";
    private static final int NAMED_PARTS = 10;

    /**
     * The outcome for one member.
     *
     * @param differences the parts in which it differs from the majority, or that have no majority
     * @param parts the digest of each part; empty if it has delivered none
     */
    record Replica(
            long id,
            @Nullable String server,
            String state,
            String sentence,
            List<String> differences,
            Map<String, String> parts) {}

    static GroupReport of(Group group, long index, List<ReplicaDigest> digests) {
        List<Map<String, String>> done = digests.stream()
                .filter(digest -> digest.is(ReplicaDigest.DONE))
                .map(ReplicaDigest::parts)
                .toList();
        SortedMap<String, Optional<String>> majority = new TreeMap<>();
        done.forEach(parts -> parts.keySet().forEach(part -> majority.computeIfAbsent(part, p -> majority(p, done))));
        boolean alone = done.size() == 1 && group.members().size() > 1;
        List<Replica> replicas = new ArrayList<>();
        digests.forEach(digest -> replicas.add(judge(digest, majority, alone)));
        String silent = "no address of it answered; start it, or add its client address to --cluster";
        group.members().stream()
                .filter(id -> !group.servers().containsKey(id))
                .forEach(id -> replicas.add(new Replica(id, null, "unreachable", silent, List.of(), Map.of())));
        String skipped = "skipped, because a witness has no state";
        group.witnesses().forEach(id -> replicas.add(new Replica(id, null, WITNESS, skipped, List.of(), Map.of())));
        replicas.sort(Comparator.comparingLong(Replica::id));
        return new GroupReport(
                group.id(), index, Verdict.worst(replicas.stream().map(GroupReport::verdict)), replicas);
    }

    /** The digest of this part on more than half of the compared replicas. */
    private static Optional<String> majority(String part, List<Map<String, String>> replicas) {
        return replicas.stream()
                .map(parts -> parts.getOrDefault(part, ABSENT))
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()))
                .entrySet()
                .stream()
                .filter(votes -> 2 * votes.getValue() > replicas.size())
                .map(Map.Entry::getKey)
                .findAny();
    }

    private static Replica judge(ReplicaDigest digest, SortedMap<String, Optional<String>> majority, boolean alone) {
        String server = digest.server().toString();
        if (!digest.is(ReplicaDigest.DONE)) {
            return new Replica(digest.id(), server, digest.state(), digest.error(), List.of(), Map.of());
        }
        Map<String, String> parts = digest.parts();
        if (alone) {
            return new Replica(digest.id(), server, "alone", "no other replica has a digest", List.of(), parts);
        }
        List<String> differences = majority.keySet().stream()
                .filter(part -> !Optional.of(parts.getOrDefault(part, ABSENT)).equals(majority.get(part)))
                .toList();
        Map<Boolean, List<String>> byMajority = differences.stream()
                .collect(Collectors.partitioningBy(
                        part -> majority.getOrDefault(part, Optional.empty()).isPresent()));
        List<String> outvoted = byMajority.getOrDefault(true, List.of());
        List<String> sentences = new ArrayList<>();
        describe("it differs from the majority in ", outvoted).ifPresent(sentences::add);
        describe("no majority agrees on ", byMajority.getOrDefault(false, List.of()))
                .ifPresent(sentences::add);
        String state = differences.isEmpty() ? AGREES : outvoted.isEmpty() ? DISPUTED : DIFFERS;
        return new Replica(digest.id(), server, state, String.join("; ", sentences), differences, parts);
    }

    private static Optional<String> describe(String prefix, List<String> parts) {
        String named = parts.stream().limit(NAMED_PARTS).collect(Collectors.joining(", "));
        String more = parts.size() > NAMED_PARTS ? " and " + (parts.size() - NAMED_PARTS) + " more" : "";
        return parts.isEmpty() ? Optional.empty() : Optional.of(prefix + named + more);
    }

    private static Verdict verdict(Replica replica) {
        return switch (replica.state()) {
            case AGREES, WITNESS -> Verdict.EQUAL;
            case DIFFERS, DISPUTED, "quarantined" -> Verdict.DIFFERENT;
            default -> Verdict.INCOMPLETE;
        };
    }
}
