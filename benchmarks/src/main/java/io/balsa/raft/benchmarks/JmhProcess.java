package io.balsa.raft.benchmarks;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs JMH in a JVM of its own. JMH uses {@code sun.misc.Unsafe}, of which the JVM warns unless its command line allows it; a jar's manifest
 * cannot. JMH passes its JVM's flags on to its forks.
 */
final class JmhProcess {

    private JmhProcess() {}

    /** Runs JMH with this JVM's flags and standard streams, and returns its exit status. */
    static int run(List<String> arguments) throws IOException, InterruptedException {
        List<String> flags = ManagementFactory.getRuntimeMXBean().getInputArguments();
        if (flags.stream().anyMatch(flag -> flag.startsWith("-agentlib:jdwp"))) {
            org.openjdk.jmh.Main.main(arguments.toArray(String[]::new)); // the debugger is attached to this JVM
            return 0;
        }
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--sun-misc-unsafe-memory-access=allow",
                "--enable-native-access=ALL-UNNAMED"));
        command.addAll(flags);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), org.openjdk.jmh.Main.class.getName()));
        command.addAll(arguments);
        Process jmh = new ProcessBuilder(command).inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Thread(jmh::destroy));
        return jmh.waitFor();
    }
}
