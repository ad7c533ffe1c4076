package io.balsa.raft.testkit.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Locates the mutants and runs several searches in parallel. */
final class MutantRunner {

    /** The project's root; tests run in the folder of their module. */
    static final Path ROOT = Path.of("..", "..");

    static final Path PATCHES = Path.of("src", "test", "mutants");
    static final Path KILLERS = PATCHES.resolve("killers.csv");
    static final Path TARGET = Path.of("target", "mutants");
    static final Path DOCUMENT = PATCHES.resolve("README.md");

    /** The number of parallel searches. It defaults to the number of processors. */
    static final int THREADS =
            Integer.getInteger("mutants.threads", Runtime.getRuntime().availableProcessors());

    /**
     * Whether assertions are enabled. Disabling them shows which mutants the simulator's invariant checks catch on
     * their own.
     */
    static final boolean ASSERTIONS = Boolean.parseBoolean(System.getProperty("mutants.assertions", "true"));

    /** The bound of a search: a mutant that passes this many seeds has survived. */
    private static final int SEEDS = Integer.getInteger("mutants.seeds", 3000);

    private MutantRunner() {}

    /** An empty class folder, which gives the unmodified project. */
    static Path emptyClassFolder() throws IOException {
        return Files.createDirectories(TARGET.resolve("none"));
    }

    /**
     * Searches for a killing seed for each mutant, beginning with its first seed.
     *
     * @param onKill called from several threads
     * @return the names of the survivors
     * @throws IllegalStateException if a mutant cannot be built, or a seed times out or also fails without the mutant
     */
    static List<String> killAll(
            List<Mutant> mutants, ToLongFunction<Mutant> firstSeed, BiConsumer<Mutant, Search.Kill> onKill)
            throws IOException, InterruptedException {
        MutantBuild build = new MutantBuild(ROOT, TARGET);
        Map<String, Path> classes = mutants.stream().collect(Collectors.toMap(Mutant::name, build::build));
        Path unchanged = emptyClassFolder();
        Set<Long> seedsCheckedWithoutMutant = ConcurrentHashMap.newKeySet();
        List<Optional<String>> survivors = forEach(mutants, (search, mutant) -> {
            Search.Loading loading =
                    mutant.patch().mayChangeStaticState() ? Search.Loading.NEW_LOADER : Search.Loading.HOT_SWAP;
            List<Long> seeds = mutant.seeds(firstSeed.applyAsLong(mutant), SEEDS);
            Optional<Search.Kill> kill = search.search(classes.get(mutant.name()), loading, seeds);
            if (kill.isEmpty()) {
                return Optional.of(mutant.name());
            }
            if (seedsCheckedWithoutMutant.add(kill.get().seed())) {
                search.search(
                                unchanged,
                                Search.Loading.HOT_SWAP,
                                List.of(kill.get().seed()))
                        .ifPresent(failure -> {
                            throw new IllegalStateException("fails without a mutant: " + failure);
                        });
            }
            onKill.accept(mutant, kill.get());
            return Optional.empty();
        });
        return survivors.stream().flatMap(Optional::stream).toList();
    }

    /**
     * Applies the function to the items in parallel, and returns the results in order. Each thread has its own
     * {@link Search}.
     */
    static <T, R> List<R> forEach(List<T> items, BiFunction<Search, T, R> work) throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        List<Search> searches = new ArrayList<>();
        ThreadLocal<Search> threadSearch = ThreadLocal.withInitial(() -> {
            synchronized (searches) {
                searches.add(new Search(TARGET, "worker-" + searches.size()));
                return searches.get(searches.size() - 1);
            }
        });
        try {
            List<Callable<R>> tasks = new ArrayList<>();
            items.forEach(item -> tasks.add(() -> work.apply(threadSearch.get(), item)));
            List<R> results = new ArrayList<>();
            for (Future<R> done : threads.invokeAll(tasks)) {
                results.add(done.get());
            }
            return results;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } finally {
            threads.shutdownNow();
            searches.forEach(Search::close);
        }
    }
}
