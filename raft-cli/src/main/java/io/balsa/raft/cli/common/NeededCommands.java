package io.balsa.raft.cli.common;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Builds only those commands of a program that the given arguments can reach, because picocli inspects every command that it is given
 * (ADR 286). For these arguments, the program behaves as if it had all its commands.
 */
public final class NeededCommands {

    private final CommandLine program;
    private final List<Class<?>> types;
    private final Map<Class<?>, CommandLine> built = new HashMap<>();

    private NeededCommands(CommandLine program, List<Class<?>> types) {
        this.program = program;
        this.types = types;
    }

    /** What to add to the program in place of each of these classes, if anything. */
    public static Map<Class<?>, CommandLine> of(CommandLine program, List<Class<?>> types, List<String> arguments) {
        NeededCommands needed = new NeededCommands(program, types);
        arguments.stream().limit(1).forEach(needed::buildNamed);
        if (needed.built.isEmpty() || needed.built.containsKey(CompletionCommand.class)) {
            arguments.forEach(needed::buildFor);
            types.forEach(type -> needed.built.computeIfAbsent(type, NeededCommands::summaryOf));
        }
        return needed.built;
    }

    private void buildNamed(String word) {
        types.stream().filter(type -> isNamed(type, word)).findFirst().ifPresent(this::build);
    }

    /** Any word may be the command, because the words before it may be options and their values. */
    private void buildFor(String word) {
        if (word.startsWith("@") || isNamed(CompletionCommand.class, word)) {
            types.forEach(this::build);
        } else if (word.startsWith("-")) {
            buildUntilDeclared(CommandFirst.nameOf(word));
        } else {
            buildNamed(word);
        }
    }

    /** {@link CommandFirst} asks the first command that has an option how many values it takes. */
    private void buildUntilDeclared(String option) {
        boolean declared = program.getCommandSpec().optionsMap().containsKey(option);
        for (int i = 0; i < types.size() && !declared; i++) {
            declared = CommandFirst.optionNamed(option, build(types.get(i)).getCommandSpec())
                    .isPresent();
        }
    }

    private CommandLine build(Class<?> type) {
        return built.computeIfAbsent(type, key -> new CommandLine(key, program.getFactory()));
    }

    private static boolean isNamed(Class<?> type, String word) {
        Command command = type.getAnnotation(Command.class);
        return command.name().equals(word) || List.of(command.aliases()).contains(word);
    }

    /** Stands for a command in the program's help. No argument names it, so it never runs. */
    private static CommandLine summaryOf(Class<?> type) {
        Command command = type.getAnnotation(Command.class);
        CommandSpec summary = CommandSpec.create().name(command.name()).aliases(command.aliases());
        summary.usageMessage()
                .header(command.header())
                .description(command.description())
                .hidden(command.hidden());
        return new CommandLine(summary);
    }
}
