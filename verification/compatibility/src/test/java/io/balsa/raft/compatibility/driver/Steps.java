package io.balsa.raft.compatibility.driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Scanner;
import java.util.function.BiConsumer;
import org.slf4j.LoggerFactory;

/** The main loop of a client program. */
final class Steps {

    private Steps() {}

    /** Runs one command for each line of standard input and replies {@code ok}. Exits at the first failure. */
    static void serve(BiConsumer<String, List<String>> commands) {
        try {
            for (Scanner input = new Scanner(System.in, UTF_8); input.hasNextLine(); ) {
                List<String> words = List.of(input.nextLine().split("\t", -1));
                commands.accept(words.get(0), words.subList(1, words.size()));
                System.out.println("ok");
            }
        } catch (RuntimeException | AssertionError | LinkageError e) {
            LoggerFactory.getLogger(Steps.class).error("Failed", e);
        }
        Runtime.getRuntime().halt(1);
    }
}
