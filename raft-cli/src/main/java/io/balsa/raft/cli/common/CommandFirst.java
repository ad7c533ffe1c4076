package io.balsa.raft.cli.common;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Moves options that precede their command behind it, and turns {@code help COMMAND} into {@code COMMAND --help}. */
final class CommandFirst implements IParameterPreprocessor {

    @Override
    @SuppressWarnings("JdkObsolete") // picocli passes a Stack, with the first argument on top
    public boolean preprocess(
            Stack<String> stack, CommandSpec root, @Nullable ArgSpec unused, Map<String, Object> info) {
        List<String> words = new ArrayList<>(stack);
        Collections.reverse(words);
        words = reorder(root, words);
        Collections.reverse(words);
        stack.clear();
        stack.addAll(words);
        return false;
    }

    private static List<String> reorder(CommandSpec root, List<String> words) {
        List<String> result = new ArrayList<>();
        List<String> moved = new ArrayList<>();
        CommandSpec command = root;
        boolean help = false;
        int at = 0;
        while (at < words.size() && !command.subcommands().isEmpty()) {
            String word = words.get(at);
            String name = nameOf(word);
            CommandLine next = command.subcommands().get(word);
            Optional<OptionSpec> option = optionNamed(name, command);
            if (next != null) {
                result.add(word);
                command = next.getCommandSpec();
                at++;
            } else if (word.equals("help") && command.positionalParameters().isEmpty()) {
                help = true;
                at++;
            } else if (option.isPresent()) {
                int end = Math.min(
                        words.size(),
                        at + (word.equals(name) ? 1 + option.get().arity().min() : 1));
                boolean stays =
                        command.optionsMap().containsKey(name) && !option.get().usageHelp();
                (stays ? result : moved).addAll(words.subList(at, end));
                at = end;
            } else {
                break;
            }
        }
        if (help) { // the remaining words are dropped, so that nothing runs
            if (at < words.size() && !command.subcommands().isEmpty()) {
                throw new ParameterException(command.commandLine(), "there is no command '" + words.get(at) + "'");
            }
            result.add("--help");
        } else {
            result.addAll(moved);
            result.addAll(words.subList(at, words.size()));
        }
        return result;
    }

    /** An option's word without the value that may be attached to it. */
    static String nameOf(String word) {
        return word.split("=", 2)[0];
    }

    /** The command's own option, or else the first of a command below it. */
    static Optional<OptionSpec> optionNamed(String name, CommandSpec command) {
        return optionsNamed(name, command).findFirst();
    }

    private static Stream<OptionSpec> optionsNamed(String name, CommandSpec command) {
        return Stream.concat(
                Stream.ofNullable(command.optionsMap().get(name)),
                command.subcommands().values().stream().flatMap(below -> optionsNamed(name, below.getCommandSpec())));
    }
}
