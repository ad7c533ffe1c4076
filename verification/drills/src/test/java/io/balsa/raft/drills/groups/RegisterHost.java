package io.balsa.raft.drills.groups;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.Command;
import io.balsa.raft.HostStatus;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftException;
import io.balsa.raft.RaftHost;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.StateMachine;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.storage.file.NioDisk;
import io.balsa.raft.storage.file.SharedFileStorage;
import io.balsa.raft.transport.Transport;
import io.balsa.raft.transport.http.HttpTransport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * A host process whose groups store registers. It reads requests as {@code ID VERB ARGUMENT...} from standard input, prints
 * {@code ID RESULT} in any order, and ends with its input.
 */
final class RegisterHost {

    static final int GROUPS = 100;
    static final long ELECTION_MILLIS = 600;
    static final int COMMAND_BYTES = 16 << 10;
    static final int SEGMENT_BYTES = 256 << 10;
    static final int LIVE_BYTES = 1 << 20;
    static final String ABSENT = "-";
    static final String NOT_APPLIED = "not-applied ";
    static final String UNKNOWN = "unknown ";
    static final String ERROR = "error ";

    private final Map<Integer, Registers> machines = new ConcurrentHashMap<>();
    private final RaftHost host;

    private RegisterHost(int id, Path directory, Transport transport) {
        host = RaftHost.builder()
                .cluster("registers")
                .id(id)
                .config(RaftConfig.builder()
                        .electionTimeout(Duration.ofMillis(ELECTION_MILLIS))
                        .forwardProposals(true)
                        .build())
                .storage(SharedFileStorage.builder(new NioDisk(directory))
                        .segmentBytes(SEGMENT_BYTES)
                        .maxLiveBytes(LIVE_BYTES)
                        .build())
                .transport(transport)
                .stateMachines(group -> machines.compute(group, (key, old) -> new Registers(group)))
                .build();
    }

    /** Takes the id, the directory, the hosts' addresses and the addresses to dial instead. */
    public static void main(String[] args) throws IOException {
        int id = Integer.parseInt(args[0]);
        List<Member> voters = new ArrayList<>();
        for (String address : args[2].split(",", -1)) {
            voters.add(Member.of(voters.size() + 1L, address));
        }
        Transport http = HttpTransport.builder()
                .listen(URI.create(voters.get(id - 1).address()).getAuthority())
                .build();
        new RegisterHost(id, Path.of(args[1]), new RoutedTransport(http, List.of(args[3].split(",", -1))))
                .serve(voters);
    }

    private void serve(List<Member> voters) throws IOException {
        try (host) {
            host.start();
            if (host.groups().isEmpty()) {
                IntStream.range(0, GROUPS)
                        .mapToObj(group -> host.create(group, voters))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
            BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] parts = line.split(" ", 2);
                var _ = execute(parts[1])
                        .exceptionally(RegisterHost::describe)
                        .thenAccept(result -> System.out.println(parts[0] + " " + result));
            }
        }
    }

    private CompletableFuture<String> execute(String request) {
        String[] words = request.split(" ", -1);
        return switch (words[0]) {
            case "status" -> {
                HostStatus status = host.status();
                yield CompletableFuture.completedFuture(
                        status.groups() == GROUPS && status.stopped() == 0
                                ? status.leaders() + " " + status.leaderless() + " " + status.quiescent()
                                : ERROR + status);
            }
            case "balance" -> host.balanceLeaders().thenApply(Object::toString);
            case "get" -> {
                int group = groupOf(words[1]);
                yield host.group(group)
                        .read(ReadPolicy.LINEARIZABLE, () -> machines.get(group).value(words[1]));
            }
            default ->
                host.group(groupOf(words[1]))
                        .propose(Arrays.copyOf(request.getBytes(UTF_8), COMMAND_BYTES))
                        .thenApply(applied -> new String(applied.result(), UTF_8));
        };
    }

    private static String describe(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        String text = cause.toString().replace('\n', ' ');
        if (cause instanceof RaftException refusal && !(cause instanceof NodeStoppedException)) {
            return (refusal.outcome() == Outcome.NOT_APPLIED ? NOT_APPLIED : UNKNOWN) + text;
        }
        return ERROR + text;
    }

    /** Keys have the form {@code GROUP/NUMBER}. */
    static int groupOf(String key) {
        return Integer.parseInt(key.substring(0, key.indexOf('/')));
    }

    /** Applies {@code put KEY VALUE} and {@code cas KEY VALUE EXPECTED}, padded with zeros. */
    private static final class Registers implements StateMachine {

        private final int group;
        private final Map<String, String> values = new TreeMap<>();

        Registers(int group) {
            this.group = group;
        }

        String value(String key) {
            return values.getOrDefault(key, ABSENT);
        }

        @Override
        public byte[] apply(Command command) {
            String[] words = new String(command.data(), UTF_8).trim().split(" ", -1);
            if (groupOf(words[1]) != group) {
                throw new IllegalStateException("group " + group + " received a command for " + words[1]);
            }
            boolean writes = words[0].equals("put") || value(words[1]).equals(words[3]);
            if (writes) {
                values.put(words[1], words[2]);
            }
            return Boolean.toString(writes).getBytes(UTF_8);
        }

        @Override
        public Optional<SnapshotWriter> snapshot() {
            StringBuilder lines = new StringBuilder();
            values.forEach(
                    (key, value) -> lines.append(key).append(' ').append(value).append('\n'));
            return Optional.of(out -> out.write(lines.toString().getBytes(UTF_8)));
        }

        @Override
        public void restore(InputStream in) throws IOException {
            values.clear();
            new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .map(line -> line.split(" ", 2))
                    .forEach(pair -> values.put(pair[0], pair[1]));
        }
    }
}
