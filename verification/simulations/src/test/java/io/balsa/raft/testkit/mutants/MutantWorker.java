package io.balsa.raft.testkit.mutants;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.LongFunction;

/**
 * Runs seeds in a separate process, so that a mutant that spins or exhausts memory can be killed. Each input line names
 * a class folder, how to load it, and the seeds. The worker replies with one line per seed, and stops after the first
 * seed that fails.
 */
final class MutantWorker {

    private MutantWorker() {}

    /** Works until its input ends. */
    public static void main(String[] arguments) throws Exception {
        // Exit with the parent, since nothing else would stop a mutant that spins.
        ProcessHandle.current().parent().ifPresent(parent -> {
            var _ = parent.onExit().thenRun(() -> Runtime.getRuntime().halt(1));
        });
        PrintStream out = System.out;
        System.setOut(System.err); // keeps other output out of the replies
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            String[] request = line.split("\t", -1);
            Path classes = Path.of(request[0]);
            String[] seeds = request[2].split(" ", -1);
            boolean swapped = Search.Loading.valueOf(request[1]) == Search.Loading.HOT_SWAP
                    && HotSwap.runWith(classes, () -> search(new ClusterTrial(), seeds, out));
            if (!swapped) {
                System.err.println("new class loader for " + classes);
                try (FolderFirstLoader loader = new FolderFirstLoader(classes)) {
                    search(loader.trial(ClusterTrial.class), seeds, out);
                }
            }
        }
    }

    private static void search(LongFunction<String> trial, String[] seeds, PrintStream out) {
        boolean passed = true;
        for (int i = 0; passed && i < seeds.length; i++) {
            long seed = Long.parseLong(seeds[i]);
            String verdict = trial.apply(seed);
            passed = verdict.isEmpty();
            out.println(seed + "\t" + verdict.replaceAll("[\\r\\n]+", " "));
            out.flush();
        }
    }
}
