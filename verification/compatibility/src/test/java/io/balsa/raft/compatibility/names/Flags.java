package io.balsa.raft.compatibility.names;

import io.balsa.raft.cli.BalsaMain;
import io.balsa.raft.examples.kvstore.KvStoreMain;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Every command of the two programs, with its aliases, flags and number of parameters. A flag with a value ends in {@code =}. */
final class Flags {

    private Flags() {}

    static NameList collect() {
        NameList list = new NameList();
        add("balsa", BalsaMain.commandLine(), list);
        add("kvstore", KvStoreMain.commandLine(), list);
        return list;
    }

    private static void add(String path, CommandLine command, NameList list) {
        CommandSpec spec = command.getCommandSpec();
        list.add(path, List.of());
        spec.options().forEach(option -> {
            String suffix = option.arity().max() > 0 ? "=" : "";
            list.add(path, Stream.of(option.names()).map(name -> name + suffix).toList());
        });
        spec.positionalParameters()
                .forEach(parameter ->
                        list.add(path, List.of("$" + (parameter.index().min() + 1))));
        command.getSubcommands().forEach((name, subcommand) -> add(path + " " + name, subcommand, list));
    }
}
