package io.balsa.raft.benchmarks.cluster;

import io.balsa.raft.benchmarks.measure.CompilerThreads;
import io.balsa.raft.benchmarks.node.Conversation;
import io.balsa.raft.benchmarks.node.Memory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The parent's handle on a process under test. Not thread-safe. */
final class ChildProcess implements AutoCloseable {

    private static final long QUIT_SECONDS = 10;

    private final String name;
    private final Optional<Path> log;
    private final Process process;
    private final CompilerThreads compiler;
    private final Writer to;
    private final BufferedReader from;

    /**
     * Starts a JVM.
     *
     * @param jvm flags, in which {@code {name}} stands for the name
     * @param program the class path and main class, or the jar, and the arguments
     * @param log takes the output of a program that does not reply as {@link Conversation} does
     */
    ChildProcess(String name, List<String> jvm, List<String> program, Optional<Path> log) throws IOException {
        this.name = name;
        this.log = log;
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        jvm.forEach(flag -> command.add(flag.replace("{name}", name)));
        command.addAll(program);
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        log.ifPresent(file -> builder.redirectErrorStream(true).redirectOutput(file.toFile()));
        process = builder.start();
        compiler = new CompilerThreads(Path.of("/proc", String.valueOf(process.pid())));
        to = process.outputWriter(StandardCharsets.UTF_8);
        from = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Starts a main class that replies as {@link Conversation} does. */
    static ChildProcess start(String name, List<String> jvm, String classPath, Class<?> main, List<String> arguments)
            throws IOException {
        // The databases load native code, and Protobuf and the peers use Unsafe. Each would make the JVM warn.
        List<String> program = new ArrayList<>(List.of(
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                classPath,
                main.getName()));
        program.addAll(arguments);
        return new ChildProcess(name, jvm, program, Optional.empty());
    }

    long pid() {
        return process.pid();
    }

    /** Throws, with the log if there is one, if the process has exited. */
    void checkAlive() throws IOException {
        if (!process.isAlive()) {
            throw new IOException(name + " exited" + (log.isPresent() ? ": " + Files.readString(log.get()) : ""));
        }
    }

    /**
     * Sends a request to the process, and waits for its reply.
     *
     * @throws IllegalStateException if the process replies with an error
     * @throws IOException if the process is gone
     */
    String ask(String question) throws IOException {
        send(question);
        return awaitReply(question);
    }

    /** Asks all at once. Reads every reply before it reports a refusal, so that the processes stay usable. */
    static List<String> askAll(List<ChildProcess> processes, String question) throws IOException {
        for (ChildProcess process : processes) {
            process.send(question);
        }
        List<String> replies = new ArrayList<>();
        List<String> refusals = new ArrayList<>();
        for (ChildProcess process : processes) {
            try {
                replies.add(process.awaitReply(question));
            } catch (IllegalStateException e) {
                refusals.add(e.getMessage());
            }
        }
        if (!refusals.isEmpty()) {
            throw new IllegalStateException(String.join("; ", refusals));
        }
        return replies;
    }

    private void send(String question) throws IOException {
        to.write(question + "\n");
        to.flush();
    }

    private String awaitReply(String question) throws IOException {
        for (String line = from.readLine(); line != null; line = from.readLine()) {
            if (line.startsWith(Conversation.ANSWER + "ok ")) {
                return line.substring(Conversation.ANSWER.length() + 3);
            }
            if (line.startsWith(Conversation.ANSWER)) {
                throw new IllegalStateException(name + ": " + line.substring(Conversation.ANSWER.length()));
            }
            System.err.println(name + ": " + line);
        }
        throw new IOException(name + " exited before replying to \"" + question + "\"");
    }

    /**
     * The total CPU time of the processes so far, read without waking them; zero where the system does not report it.
     */
    static Duration cpuTime(Collection<ChildProcess> processes) {
        return processes.stream()
                .map(child -> child.process.info().totalCpuDuration().orElse(Duration.ZERO))
                .reduce(Duration.ZERO, Duration::plus);
    }

    /** The CPU time of their JIT compilers so far; NaN where the system does not report it. */
    static double compilerSeconds(Collection<ChildProcess> processes) throws IOException {
        double seconds = 0;
        for (ChildProcess child : processes) {
            seconds += child.compiler.cpuSeconds();
        }
        return seconds;
    }

    /** The process's memory usage after a full garbage collection. */
    Memory memory() throws IOException {
        return Memory.ofLine(ask("memory"));
    }

    /** Ends it as {@code kill -9} does. */
    void destroy() {
        process.destroyForcibly();
    }

    /** Kills the process, and waits until it has exited. */
    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Sends it a signal, such as {@code STOP}. */
    void signal(String name) throws IOException, InterruptedException {
        int code = new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                .inheritIO()
                .start()
                .waitFor();
        if (code != 0) {
            throw new IOException("the signal " + name + " could not be sent");
        }
    }

    @Override
    public void close() {
        try {
            to.write("quit\n");
            to.close();
            if (process.waitFor(QUIT_SECONDS, TimeUnit.SECONDS)) {
                return;
            }
        } catch (IOException e) {
            // The process has exited, or is about to.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        process.destroyForcibly();
    }
}
