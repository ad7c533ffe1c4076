package io.balsa.raft.testkit.mutants;

import io.balsa.raft.fixtures.Directories;
import io.balsa.raft.testkit.plan.ActionKind;
import io.balsa.raft.testkit.plan.Fault;
import io.balsa.raft.testkit.plan.Plan;
import io.balsa.raft.testkit.plan.Trait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A deliberate bug, stored as a patch. Its file begins with a header:
 *
 * <pre>
 *   # bug: what is wrong
 *   # reference: a system that has had this bug
 *   # breaks: the invariants that must notice it
 *   # kind: safety or liveness
 *   # shows: the situation that exposes it
 *   # needs: optional; a Fault, ActionKind, Trait or LEASES without which a seed is not worth running, HOSTS for multi-group runs,
 *            THROWS for builds that throw, or THROWS_BY_SCRIPT for their scripts
 * </pre>
 *
 * @param name its number and short name; numbers below 60 are bugs that other implementations have had
 */
record Mutant(String name, Map<String, String> header, Patch patch) {

    private static final String SUFFIX = ".patch";
    private static final List<String> REQUIRED_KEYS = List.of("bug", "reference", "breaks", "kind", "shows");

    /** The kinds of run that have their own range of seeds. */
    private static final Map<String, Long> FIRST_SEEDS = Map.of(
            "THROWS", ClusterTrial.FIRST_THROWING_SEED,
            "THROWS_BY_SCRIPT", ClusterTrial.FIRST_SCRIPT_SEED,
            "WITNESS", ClusterTrial.FIRST_WITNESS_SEED);

    /** All mutants in this folder, by name. */
    static List<Mutant> allIn(Path folder) throws IOException {
        List<Mutant> mutants = new ArrayList<>();
        for (Path file : Directories.list(folder, fileName -> fileName.endsWith(SUFFIX))) {
            mutants.add(read(file));
        }
        return mutants;
    }

    private static Mutant read(Path file) throws IOException {
        String fileName = String.valueOf(file.getFileName());
        String name = fileName.substring(0, fileName.length() - SUFFIX.length());
        List<String> lines = Files.readAllLines(file);
        Map<String, String> header = new TreeMap<>();
        int at = 0;
        for (; at < lines.size() && lines.get(at).startsWith("# "); at++) {
            String[] parts = lines.get(at).substring(2).split(": ", 2);
            header.put(parts[0], parts.length < 2 ? "" : parts[1].strip());
        }
        Set<String> keys = new TreeSet<>(header.keySet());
        keys.remove("needs");
        if (!keys.equals(Set.copyOf(REQUIRED_KEYS)) || header.containsValue("")) {
            throw new IllegalArgumentException(
                    name + " must begin with all of " + REQUIRED_KEYS + ", not " + header.keySet());
        }
        if (!List.of("safety", "liveness").contains(header.get("kind"))) {
            throw new IllegalArgumentException(name + " has an unknown kind: " + header.get("kind"));
        }
        try {
            return new Mutant(name, header, Patch.of(lines.subList(at, lines.size())));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(name + ": " + e.getMessage(), e);
        }
    }

    /**
     * Whether this comma-separated list of numbers, like {@code 44} or {@code 44b}, selects this mutant. An empty list
     * selects all.
     */
    boolean isSelectedBy(String numbers) {
        String number = name.substring(0, name.indexOf('-'));
        return numbers.isBlank()
                || Stream.of(numbers.split(","))
                        .map(String::strip)
                        .anyMatch(selected -> number.equals(selected)
                                || number.replaceAll("[a-z]", "").equals(selected));
    }

    /** The seeds of a search: {@code from}, and then the later seeds whose plans can expose this mutant. */
    List<Long> seeds(long from, int count) {
        if (header("needs").equals("HOSTS")) {
            return LongStream.iterate(-Math.abs(from), seed -> seed - 1)
                    .limit(count)
                    .boxed()
                    .toList();
        }
        if (FIRST_SEEDS.containsKey(header("needs"))) {
            long first = Math.max(from, FIRST_SEEDS.getOrDefault(header("needs"), 0L));
            return LongStream.range(first, first + count).boxed().toList();
        }
        return LongStream.iterate(from, seed -> seed + 1)
                .filter(seed -> seed == from || canBeExposedBy(seed))
                .limit(count)
                .boxed()
                .toList();
    }

    private boolean canBeExposedBy(long seed) {
        Plan plan = Plan.of(seed);
        boolean isLongWithFewFaults = plan.hasMildFaults() || plan.timing().checksStability();
        if (isLongWithFewFaults
                && !header("breaks").contains("L4")
                && !header("breaks").contains("L6")) {
            return false; // such a run is several times slower, and only invariants L4 and L6 need it
        }
        String needs = header("needs");
        if (needs.isEmpty()) {
            return true;
        }
        if (needs.equals("LEASES")) {
            return plan.config().leaseReads();
        }
        if (Stream.of(Trait.values()).anyMatch(trait -> trait.name().equals(needs))) {
            return plan.has(Trait.valueOf(needs));
        }
        return Stream.of(ActionKind.values()).anyMatch(kind -> kind.name().equals(needs))
                ? plan.operatorProfile().actionKinds().contains(ActionKind.valueOf(needs))
                : plan.faults().contains(Fault.valueOf(needs));
    }

    String header(String key) {
        return header.getOrDefault(key, "");
    }
}
