package io.balsa.raft.cli.common;

import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Where a command's result, warnings and progress go.
 *
 * @param json whether the result is printed as JSON
 */
public record Output(CommandSpec command, boolean json, ProgressOption progressOption) {

    public void print(Object value, String text) {
        print(value, List.of(text));
    }

    public void print(Object value, List<String> lines) {
        Printer out = new Printer(command.commandLine().getOut());
        if (json) {
            out.printJson(value);
        } else {
            lines.forEach(out::println);
        }
    }

    public void warn(String line) {
        PrintWriter err = command.commandLine().getErr();
        err.println(command.root().name() + ": " + ShellText.escaped(line));
        err.flush();
    }

    /** The progress of one phase, such as "verifying". */
    public GroupProgress progress(String phase) {
        return new GroupProgress(progressOption.isWanted() ? count -> warn(phase + ": " + count) : null);
    }

    /** A number of groups, in words. */
    public static String groups(long count) {
        return count + (count == 1 ? " group" : " groups");
    }
}
