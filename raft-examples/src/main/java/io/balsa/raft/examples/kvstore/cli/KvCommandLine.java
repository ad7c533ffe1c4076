package io.balsa.raft.examples.kvstore.cli;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The command line of {@code kvstore}: passes keys and values on as typed, or refuses them.
 *
 * <p>By default picocli replaces any {@code @name} with the contents of that file. Commands that take keys and values
 * expand only files that begin with one of their options.
 */
public final class KvCommandLine extends CommandLine {

    private static final Set<String> DATA_OPTIONS = Set.of("--expect", "--after");
    private static final char REPLACEMENT_CHARACTER = 0xFFFD;
    private static final int MAX_FILE_BYTES = 4 << 20;

    public KvCommandLine(Object command, IFactory factory) {
        super(command, factory);
        setExpandAtFiles(false);
    }

    @Override
    public ParseResult parseArgs(String... args) {
        List<String> expanded = new ArrayList<>();
        for (String argument : args) {
            expanded.addAll(argument.startsWith("@") ? expand(argument, expanded) : List.of(argument));
        }
        expanded.forEach(this::requireDecoded);
        return super.parseArgs(expanded.toArray(String[]::new));
    }

    private List<String> expand(String argument, List<String> before) {
        Optional<CommandSpec> command = before.stream()
                .flatMap(word -> Stream.ofNullable(getSubcommands().get(word)))
                .findFirst()
                .map(CommandLine::getCommandSpec)
                .filter(spec -> spec.userObject() instanceof ClientCommand);
        if (command.isEmpty()) {
            return wordsOf(checkedFile(argument));
        }
        String previous = before.get(before.size() - 1);
        if (before.contains("--") || DATA_OPTIONS.contains(previous)) {
            return List.of(argument);
        }
        Map<String, OptionSpec> options = command.get().optionsMap();
        OptionSpec open = options.get(previous);
        if (open != null && open.arity().min() > 0) {
            return wordsOf(checkedFile(argument));
        }
        List<String> words = isOversized(argument) ? List.of() : wordsOf(argument);
        if (words.isEmpty() || !options.containsKey(words.get(0).split("=", 2)[0])) {
            return List.of(argument);
        }
        checkedFile(argument);
        return words;
    }

    /** picocli would read a file of any size, and replace what it cannot decode. A pipe can be read only once, so it is left to picocli. */
    private String checkedFile(String argument) {
        File file = new File(argument.substring(1));
        if (!file.isFile() || !file.canRead()) {
            return argument;
        }
        if (isOversized(argument)) {
            throw new ParameterException(
                    this, argument + ": a file of arguments cannot be larger than 4 MiB; check the path");
        }
        try {
            TextFiles.requireUtf8(file.toString(), Files.readAllBytes(file.toPath()));
        } catch (IOException | IllegalArgumentException e) {
            throw new ParameterException(this, String.valueOf(e.getMessage()), e);
        }
        return argument;
    }

    /** The words of an argument file, by picocli's rules but without a byte order mark; the argument itself if it names no readable file. */
    private static List<String> wordsOf(String argument) {
        if (new File(argument.substring(1)).isDirectory()) {
            return List.of(argument);
        }
        return new CommandLine(CommandSpec.create())
                .setUnmatchedArgumentsAllowed(true).parseArgs(argument).expandedArgs().stream()
                        .filter(word -> !word.equals("\uFEFF"))
                        .flatMap(word -> word.startsWith("\uFEFF@")
                                ? wordsOf(word.substring(1)).stream()
                                : Stream.of(word.replaceFirst("^\uFEFF", "")))
                        .toList();
    }

    private static boolean isOversized(String argument) {
        return new File(argument.substring(1)).length() > MAX_FILE_BYTES;
    }

    /** The JVM replaces bytes that the locale cannot decode before {@code main} runs; they cannot be recovered. */
    private void requireDecoded(String argument) {
        if (argument.indexOf(REPLACEMENT_CHARACTER) >= 0) {
            throw new ParameterException(
                    this,
                    "an argument is not valid text in the locale's encoding, " + System.getProperty("native.encoding")
                            + ": use a UTF-8 locale such as LC_ALL=C.UTF-8, 'put --file' or 'batch'");
        }
    }
}
