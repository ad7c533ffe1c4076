package io.balsa.raft.testkit.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The recorded seed that kills each mutant. Every build reads the file, and a full search writes it. */
final class Killers {

    /**
     * The result for one mutant.
     *
     * @param seed the seed that kills it; empty if none is known
     * @param invariant the invariant that this seed violates
     */
    record Killer(Optional<Long> seed, String invariant) {

        static final Killer NONE = new Killer(Optional.empty(), "");
    }

    private static final String HEADER = "mutant,killer seed,invariant";

    private final Path file;
    private final Map<String, Killer> killers = new TreeMap<>();

    private Killers(Path file) {
        this.file = file;
    }

    /** Reads the file; a missing file gives an empty result. */
    static Killers read(Path file) throws IOException {
        Killers result = new Killers(file);
        List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of(HEADER);
        for (String line : lines.subList(1, lines.size())) {
            String[] cells = line.split(",", -1);
            Optional<Long> seed = cells[1].isEmpty() ? Optional.empty() : Optional.of(Long.parseLong(cells[1]));
            result.killers.put(cells[0], new Killer(seed, cells[2]));
        }
        return result;
    }

    /** The names of all mutants in the file, killed or not. */
    List<String> names() {
        return List.copyOf(killers.keySet());
    }

    Killer of(Mutant mutant) {
        return killers.getOrDefault(mutant.name(), Killer.NONE);
    }

    /**
     * The seed at which the search for this mutant begins: the seed that last killed it, or 1 if no seed is recorded.
     */
    long firstSeed(Mutant mutant) {
        return of(mutant).seed.orElse(1L);
    }

    void put(Mutant mutant, Killer killer) {
        killers.put(mutant.name(), killer);
    }

    /** Writes the file, with these mutants and no others. */
    void write(List<Mutant> mutants) throws IOException {
        List<String> lines = new ArrayList<>(List.of(HEADER));
        for (Mutant mutant : mutants) {
            Killer killer = of(mutant);
            String seed = killer.seed.map(String::valueOf).orElse("");
            lines.add(String.join(",", mutant.name(), seed, killer.invariant));
        }
        Files.write(file, lines);
    }

    /** Replaces the table in a document, between its two HTML comments. */
    void writeTable(Path document, List<Mutant> mutants) throws IOException {
        List<String> lines = Files.readAllLines(document);
        int begin = lines.indexOf("<!-- table -->");
        int end = lines.indexOf("<!-- end of table -->");
        if (begin < 0 || end < begin) {
            throw new IllegalStateException(document + " has no place for the table");
        }
        List<String> table = new ArrayList<>();
        table.add("");
        table.add("| mutant | bug | expected | caught by |");
        table.add("|---|---|---|---|");
        for (Mutant mutant : mutants) {
            Killer killer = of(mutant);
            String caught = killer.seed.isEmpty() ? "**nothing yet**" : killer.invariant;
            table.add("| " + String.join(" | ", mutant.name(), mutant.header("bug"), mutant.header("breaks"), caught)
                    + " |");
        }
        table.add("");
        List<String> written = new ArrayList<>(lines.subList(0, begin + 1));
        written.addAll(table);
        written.addAll(lines.subList(end, lines.size()));
        Files.write(document, written);
    }
}
