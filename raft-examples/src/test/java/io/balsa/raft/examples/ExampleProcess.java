package io.balsa.raft.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.examples.kvstore.demo.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** An example, started as its user would: a process of its own, whose files are in the folder that it was started in. */
public final class ExampleProcess implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Process process;
    private final Path output;
    private final Path log;

    private ExampleProcess(Process process, Path output, Path log) {
        this.process = process;
        this.output = output;
        this.log = log;
    }

    /** The command of a child JVM that is tuned for a short run. Its {@code command()} list accepts more arguments. */
    public static ProcessBuilder jvm(String... arguments) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder builder = new ProcessBuilder(java, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
        builder.command().addAll(List.of(arguments));
        return builder;
    }

    /** Starts a main class on the test's class path, with the examples' logging instead of the tests' silent one. */
    public static ExampleProcess start(Path folder, String mainClass, String... arguments) throws IOException {
        ProcessBuilder builder =
                jvm("-Dlogback.configurationFile=logback.xml", "-cp", System.getProperty("java.class.path"), mainClass);
        builder.command().addAll(List.of(arguments));
        return start(folder, builder.directory(folder.toFile()));
    }

    /** Starts a command, and keeps what it prints in files in the folder. */
    public static ExampleProcess start(Path folder, ProcessBuilder builder) throws IOException {
        Path output = Files.createTempFile(folder, "output", ".txt");
        Path log = Files.createTempFile(folder, "log", ".txt");
        Process process = builder.redirectOutput(output.toFile())
                .redirectError(log.toFile())
                .start();
        return new ExampleProcess(process, output, log);
    }

    /** Ports of this machine at which nobody listens. */
    public static List<String> freePorts(int count) throws IOException {
        return FreePorts.take(count).stream().map(String::valueOf).toList();
    }

    /** What it has printed until now. */
    public String output() {
        return read(output);
    }

    /** What it has printed until now as its log, or as complaints. */
    public String log() {
        return read(log);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Gives it this line as its input. */
    public void type(String line) throws IOException {
        process.getOutputStream().write((line + System.lineSeparator()).getBytes(Charset.defaultCharset()));
        process.getOutputStream().flush();
    }

    /** Tells it that nothing more is typed. */
    public void endInput() throws IOException {
        process.getOutputStream().close();
    }

    /** Waits until it has printed so many lines that begin like this. */
    public void awaitLines(int count, String beginning) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(output().lines())
                        .filteredOn(line -> line.startsWith(beginning))
                        .as("lines that begin with \"%s\", in:%n%s%s", beginning, output(), log())
                        .hasSizeGreaterThanOrEqualTo(count));
    }

    /** Asks it to stop, as {@code kill} does. */
    public void terminate() {
        process.destroy();
    }

    /** Ends it at once, as {@code kill -9} does. */
    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** The processes that it has started. */
    public List<ProcessHandle> children() {
        return process.children().toList();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Waits for its end. */
    public int exitCode() {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(10))
                .untilAsserted(() -> assertThat(process.isAlive())
                        .as("it still runs, and has printed:%n%s%s", output(), log())
                        .isFalse());
        return process.exitValue();
    }

    @Override
    public void close() {
        kill();
    }
}
