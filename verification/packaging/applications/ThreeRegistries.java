import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Runs three processes of {@link Registry}, kills one, and checks the lists that another prints. The caller sets the timeout. */
public final class ThreeRegistries {

    private static final Pattern INSTANCE = Pattern.compile("services/api/(\\d)");

    public static void main(String[] args) throws IOException {
        List<String> addresses = freeAddresses();
        List<Process> processes = new ArrayList<>();
        try {
            for (String id : List.of("1", "2", "3")) {
                ProcessBuilder command = new ProcessBuilder(
                        "java", "-cp", System.getProperty("java.class.path"), Registry.class.getName(), id);
                command.command().addAll(addresses);
                processes.add(command.redirectErrorStream(true).start());
            }
            BufferedReader output = processes.get(2).inputReader();
            awaitList(output, List.of("1", "2", "3"));
            processes.get(0).destroyForcibly();
            awaitList(output, List.of("2", "3"));
        } finally {
            processes.forEach(Process::destroyForcibly);
        }
    }

    private static void awaitList(BufferedReader output, List<String> ids) throws IOException {
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            System.out.println(line);
            if (INSTANCE.matcher(line).results().map(id -> id.group(1)).toList().equals(ids)) {
                return;
            }
        }
        throw new AssertionError("the registry ended before it listed " + ids);
    }

    private static List<String> freeAddresses() throws IOException {
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        try (ServerSocket first = new ServerSocket(0, 1, loopback);
                ServerSocket second = new ServerSocket(0, 1, loopback);
                ServerSocket third = new ServerSocket(0, 1, loopback)) {
            return List.of(first, second, third).stream()
                    .map(socket -> "127.0.0.1:" + socket.getLocalPort())
                    .toList();
        }
    }
}
