package io.balsa.raft.examples.kvstore.demo;

import io.balsa.raft.examples.kvstore.client.KvClient;
import io.balsa.raft.remote.admin.HttpCallException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * A cluster of local child processes with ids from 1. Each exits when its standard input closes, so none outlives this
 * process.
 *
 * <p>Another program may take a port chosen by {@link FreePorts}, so a failed start is retried.
 */
public final class LocalCluster implements AutoCloseable {

    private static final String MAIN_CLASS = "io.balsa.raft.examples.kvstore.KvStoreMain";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final int START_ATTEMPTS = 3;

    /**
     * How the servers are started.
     *
     * @param founders the number of initial members; servers with higher ids join
     * @param slots the maximum number of servers
     * @param electionTimeout the election timeout of every server
     * @param heap the heap size of each process, such as {@code 192m}
     * @param program the main class, which takes the arguments of {@code kvstore server}
     * @param extras more arguments, in which {@code {id}} stands for the server's id
     */
    public record Options(
            int founders, int slots, Duration electionTimeout, String heap, String program, List<String> extras) {

        public Options {
            extras = List.copyOf(extras);
        }

        /** Returns the options for ordinary servers that are all initial members. */
        public static Options of(int size, Duration electionTimeout) {
            return new Options(size, size, electionTimeout, "192m", MAIN_CLASS, List.of());
        }

        /** Sets the maximum number of servers. */
        public Options withSlots(int count) {
            return new Options(founders, count, electionTimeout, heap, program, extras);
        }

        public Options withHeap(String size) {
            return new Options(founders, slots, electionTimeout, size, program, extras);
        }

        public Options withProgram(String mainClass) {
            return new Options(founders, slots, electionTimeout, heap, mainClass, extras);
        }

        public Options withExtras(String... more) {
            List<String> all = new ArrayList<>(extras);
            all.addAll(List.of(more));
            return new Options(founders, slots, electionTimeout, heap, program, all);
        }
    }

    private final Path directory;
    private final String classPath;
    private final Options options;
    private final List<URI> raft = new ArrayList<>();
    private final Map<URI, URI> advertised = new HashMap<>();
    private final List<URI> clients = new ArrayList<>();
    private final SortedMap<Long, Process> running = new TreeMap<>();
    private final SortedSet<Long> joining = new TreeSet<>();
    private final Map<Long, List<Long>> seeds = new HashMap<>();
    private final KvClient prober;

    /** Creates a cluster of {@code size} servers with files and logs below {@code directory}. Starts no server. */
    public LocalCluster(Path directory, String classPath, int size, Duration electionTimeout) throws IOException {
        this(directory, classPath, Options.of(size, electionTimeout));
    }

    /** Creates a cluster with these options. Starts no server. */
    public LocalCluster(Path directory, String classPath, Options options) throws IOException {
        this.directory = directory;
        this.classPath = classPath;
        this.options = options;
        int size = options.slots();
        List<URI> free = freeAddresses(2 * size);
        raft.addAll(free.subList(0, size));
        clients.addAll(free.subList(size, 2 * size));
        prober = new KvClient(clients, Duration.ofSeconds(5), KvClient.UnknownOutcome.FAIL);
    }

    private LocalCluster(LocalCluster other, Options options) {
        directory = other.directory;
        classPath = other.classPath;
        this.options = options;
        raft.addAll(other.raft);
        advertised.putAll(other.advertised);
        clients.addAll(other.clients);
        prober = other.prober;
    }

    /**
     * Returns a cluster with the same addresses and directories, whose servers get more arguments. The new cluster does
     * not control the servers that already run.
     */
    public LocalCluster with(List<String> more) {
        return new LocalCluster(this, options.withExtras(more.toArray(String[]::new)));
    }

    /** Returns {@code count} unused loopback addresses. */
    public static List<URI> freeAddresses(int count) throws IOException {
        return FreePorts.take(count).stream()
                .map(port -> URI.create("http://127.0.0.1:" + port))
                .toList();
    }

    /** Returns the client addresses of all servers, ordered by id. */
    public List<URI> clients() {
        return List.copyOf(clients);
    }

    /** Returns a server's client address. */
    public URI client(long id) {
        return clients.get((int) id - 1);
    }

    /** Makes the peers reach this server at another address, such as that of a relay that can partition it. */
    public void advertise(long id, URI address) {
        advertised.put(raftAddress(id), address);
    }

    /** Returns the address at which a server listens for its peers. */
    public URI raftAddress(long id) {
        return raft.get((int) id - 1);
    }

    /** Reserves addresses for one more server, and returns its id. */
    public long addSlot() throws IOException {
        raft.add(unusedAddress());
        clients.add(unusedAddress());
        return raft.size();
    }

    /** Gives a server a new Raft address from its next start on. */
    public void move(long id) throws IOException {
        raft.set((int) id - 1, unusedAddress());
    }

    /** Limits the peers that a joining server is given; by default it gets every other slot. */
    public void seed(long id, List<Long> peers) {
        seeds.put(id, List.copyOf(peers));
    }

    /** A free port may belong to a server that is down. */
    private URI unusedAddress() throws IOException {
        URI address = freeAddresses(1).get(0);
        return raft.contains(address) || clients.contains(address) ? unusedAddress() : address;
    }

    /** Starts a server's process without waiting for it; see {@link #awaitUp}. */
    public void start(long id) throws IOException {
        start(id, id > options.founders() && !options.extras().contains("--self-managed"));
    }

    /** Starts a server with {@code --join}, even if it was an initial member. Use this after wiping its directory. */
    public void startJoining(long id) throws IOException {
        start(id, true);
    }

    private void start(long id, boolean joins) throws IOException {
        if (joins) {
            joining.add(id);
        } else {
            joining.remove(id);
        }
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + options.heap(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                options.program()));
        command.addAll(joins ? joiningArguments(id) : serverArguments(id));
        command.add("--stop-with-stdin");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(logOf(id).toFile()))
                .start();
        running.put(id, process);
    }

    /** Returns an initial member's arguments, which follow {@code java -jar kvstore.jar}. */
    public List<String> serverArguments(long id) {
        return arguments(id, raft.subList(0, options.founders()));
    }

    private List<String> joiningArguments(long id) {
        List<URI> others = new ArrayList<>(raft);
        others.remove((int) id - 1);
        List<Long> only = seeds.get(id);
        if (only != null) {
            others.retainAll(only.stream().map(this::raftAddress).toList());
        }
        List<String> arguments = arguments(id, others);
        arguments.add("--join");
        return arguments;
    }

    private List<String> arguments(long id, List<URI> peers) {
        String listed = peers.stream()
                .map(address -> (raft.indexOf(address) + 1) + "=" + advertised.getOrDefault(address, address))
                .collect(Collectors.joining(","));
        List<String> arguments = new ArrayList<>(List.of("server", "--id", "" + id, "--peers", listed));
        arguments.addAll(List.of("--listen", raftAddress(id).getAuthority()));
        arguments.addAll(List.of("--http", client(id).getAuthority()));
        arguments.addAll(List.of("--data", dataOf(id).toString()));
        long timeout = options.electionTimeout().toMillis();
        arguments.addAll(List.of("--election-timeout", timeout + "ms", "--heartbeat", timeout / 10 + "ms"));
        options.extras().forEach(extra -> arguments.add(extra.replace("{id}", Long.toString(id))));
        return arguments;
    }

    public Path dataOf(long id) {
        return directory.resolve("server-" + id);
    }

    /** Returns the file with a server's output. */
    public Path logOf(long id) {
        return directory.resolve("server-" + id + ".log");
    }

    /** Starts all initial members and waits until they reply. */
    public void startAll() throws IOException {
        for (long id = 1; id <= options.founders(); id++) {
            start(id);
        }
        for (long id = 1; id <= options.founders(); id++) {
            awaitUp(id);
        }
    }

    /** Waits until a started server replies. Restarts the server if it exits or stays silent. */
    public void awaitUp(long id) throws IOException {
        for (int i = 1; i <= START_ATTEMPTS; i++) {
            boolean joins = joining.contains(id);
            boolean answered = await(START_TIMEOUT, () -> !isAlive(id) || answers(id));
            if (answered && isAlive(id)) {
                return;
            }
            kill(id);
            if (i < START_ATTEMPTS) {
                start(id, joins);
            }
        }
        throw new IOException("node " + id + " failed to start; its output: "
                + Files.readString(logOf(id)).strip());
    }

    /** Returns the process of a started server. */
    public Process process(long id) {
        return Objects.requireNonNull(running.get(id), () -> "node " + id + " was never started");
    }

    private boolean isAlive(long id) {
        Process process = running.get(id);
        return process != null && process.isAlive();
    }

    private boolean answers(long id) {
        try {
            return stats(id).path("id").asLong(0) == id;
        } catch (HttpCallException e) {
            return false;
        }
    }

    /** Sends SIGKILL to a server and waits for its exit. */
    public void kill(long id) {
        Process process = running.get(id);
        if (process != null) {
            process.destroyForcibly();
            process.onExit().join();
        }
    }

    /** Pauses a server with SIGSTOP until {@link #resume}. Its connections stay open, but it sends nothing. */
    public void pause(long id) throws IOException {
        signal(id, "STOP");
    }

    /** Resumes a paused server with SIGCONT. */
    public void resume(long id) throws IOException {
        signal(id, "CONT");
    }

    private void signal(long id, String name) throws IOException {
        // Slim Linux images have kill only as a part of the shell, and Windows has no such signals.
        Path shell = Path.of("/bin/sh");
        if (!shell.isAbsolute() || !Files.isExecutable(shell)) {
            throw new IOException("this system cannot pause a process; partition the node instead");
        }
        Process kill = new ProcessBuilder(
                        shell.toString(),
                        "-c",
                        "kill -" + name + " " + process(id).pid())
                .start();
        int exitCode = kill.onExit().join().exitValue();
        if (exitCode != 0) {
            throw new IOException("kill -" + name + " of node " + id + " ended with " + exitCode);
        }
    }

    /** Kills all servers at once. */
    public void killAll() {
        running.values().forEach(Process::destroyForcibly);
        running.keySet().forEach(this::kill);
    }

    public JsonNode stats(long id) {
        return prober.admin().status(client(id));
    }

    /** Returns the status of each server that replies, by id. */
    public Map<Long, JsonNode> allStats() {
        Map<Long, JsonNode> all = new TreeMap<>();
        running.forEach((id, process) -> {
            if (process.isAlive() && answers(id)) {
                all.put(id, stats(id));
            }
        });
        return all;
    }

    /** Returns the id of the leader with the highest term, or 0 if no server claims to lead. */
    public long leader() {
        return allStats().entrySet().stream()
                .filter(entry -> entry.getValue().path("role").asString("").equals("leader"))
                .max(java.util.Comparator.comparingLong(
                        entry -> entry.getValue().path("term").asLong(0)))
                .map(Map.Entry::getKey)
                .orElse(0L);
    }

    /** Polls until the condition holds. Returns false on a timeout. */
    public static boolean await(Duration within, BooleanSupplier condition) {
        long deadline = System.nanoTime() + within.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            try {
                TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() {
        killAll();
    }
}
